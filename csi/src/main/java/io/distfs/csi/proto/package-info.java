/** The messages and stubs that the build generates from {@code src/main/protobuf}. */
@NullMarked
package io.distfs.csi.proto;

import org.jspecify.annotations.NullMarked;
