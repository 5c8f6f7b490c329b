/** Erasure coding: cuts blocks into shards, and reads them back from any that suffice. */
@NullMarked
package io.distfs.server.coding;

import org.jspecify.annotations.NullMarked;
