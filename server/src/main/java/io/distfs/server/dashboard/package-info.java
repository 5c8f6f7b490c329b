/**
 * The read-only web dashboard and its JSON API. The page itself is among the resources of this
 * package.
 */
@NullMarked
package io.distfs.server.dashboard;

import org.jspecify.annotations.NullMarked;
