/** The wiring of a server's services, and its settings. */
@NullMarked
package io.distfs.server.assembly;

import org.jspecify.annotations.NullMarked;
