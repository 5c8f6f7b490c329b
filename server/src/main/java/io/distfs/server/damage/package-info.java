/** How the store and the Raft engine report that a server's metadata cannot be used. */
@NullMarked
package io.distfs.server.damage;

import org.jspecify.annotations.NullMarked;
