package io.distfs.shared.runtime;

/** What a thread is for. In a simulation all kinds are alike. */
public enum ThreadKind {
  /** For work that blocks in the kernel or in native code; the process waits for its end. */
  PLATFORM,
  /** As {@link #PLATFORM}, but the process may end without it. */
  DAEMON,
  /** For work that waits for other threads or the network. */
  VIRTUAL
}
