/** The {@code java.nio.file} provider, against the JDK's own and under unmodified libraries. */
@NullMarked
package io.distfs.integration.nio;

import org.jspecify.annotations.NullMarked;
