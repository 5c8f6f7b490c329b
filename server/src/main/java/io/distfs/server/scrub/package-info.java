/** Reads every replica from disk now and then, and restores those that are damaged. */
@NullMarked
package io.distfs.server.scrub;

import org.jspecify.annotations.NullMarked;
