/**
 * The {@code java.nio.file} provider for the scheme {@code distfs}. Programs reach it through the
 * interfaces of the JDK, so its classes are internal.
 */
@NullMarked
package io.distfs.client.nio;

import org.jspecify.annotations.NullMarked;
