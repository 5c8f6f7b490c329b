/** Storage classes and backups, as an administrator uses them. */
@NullMarked
package io.distfs.integration.storage;

import org.jspecify.annotations.NullMarked;
