/** Backups in a bucket that this process reaches itself, without an admin socket. */
@NullMarked
package io.distfs.backup.bucket;

import org.jspecify.annotations.NullMarked;
