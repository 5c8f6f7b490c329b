/** Internal: what servers and mounts reveal about their process on their Unix sockets. */
@NullMarked
package io.distfs.shared.dump;

import org.jspecify.annotations.NullMarked;
