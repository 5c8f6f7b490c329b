/** What /proc/PID tells about a process or thread. */
@NullMarked
package io.distfs.shared.proc;

import org.jspecify.annotations.NullMarked;
