/**
 * The stored form of the replicated state: keys, codecs, rows and transactions. The lowest layer of
 * the namespace.
 */
@NullMarked
package io.distfs.rules.row;

import org.jspecify.annotations.NullMarked;
