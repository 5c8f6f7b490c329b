/**
 * The leader's view of sessions: keep-alives, ownership, expiry, and the limits of read-only keys.
 */
@NullMarked
package io.distfs.server.session;

import org.jspecify.annotations.NullMarked;
