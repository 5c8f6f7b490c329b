/**
 * Several disks per server: their identities, failures and drains, and one view of their blocks.
 */
@NullMarked
package io.distfs.server.disk;

import org.jspecify.annotations.NullMarked;
