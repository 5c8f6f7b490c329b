/** What confines scoped keys on a server: checks of their requests, and the tickets for blocks. */
@NullMarked
package io.distfs.server.access;

import org.jspecify.annotations.NullMarked;
