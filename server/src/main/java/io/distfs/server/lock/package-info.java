/** The leader's part in file locks: admission of lock requests, and waiting for locks. */
@NullMarked
package io.distfs.server.lock;

import org.jspecify.annotations.NullMarked;
