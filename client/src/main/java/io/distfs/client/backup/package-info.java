/** Internal: backups of snapshots in an object store. See docs/internals/backup.md. */
@NullMarked
package io.distfs.client.backup;

import org.jspecify.annotations.NullMarked;
