/** Runs a server's background tasks, and reports those that are busy, blocked or failing. */
@NullMarked
package io.distfs.server.task;

import org.jspecify.annotations.NullMarked;
