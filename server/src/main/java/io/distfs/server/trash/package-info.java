/** The leader's background work for the trash: moving removed files there, and purging it. */
@NullMarked
package io.distfs.server.trash;

import org.jspecify.annotations.NullMarked;
