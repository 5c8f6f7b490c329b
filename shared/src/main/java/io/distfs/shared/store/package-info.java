/** The addresses and credentials of object stores. */
@NullMarked
package io.distfs.shared.store;

import org.jspecify.annotations.NullMarked;
