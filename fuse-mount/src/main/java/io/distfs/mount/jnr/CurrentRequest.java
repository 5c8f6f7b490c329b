package io.distfs.mount.jnr;

/** What libfuse does not pass on of the request that the calling worker has begun with. */
final class CurrentRequest {
  private static final ThreadLocal<CurrentRequest> CURRENT =
      ThreadLocal.withInitial(CurrentRequest::new);

  private long unique;
  private long node;
  private long newParent;
  private int thread;

  private CurrentRequest() {}

  /** Before the request's node IDs are translated. */
  static void begin(long request) {
    CurrentRequest current = CURRENT.get();
    current.unique = RequestHeader.unique(request);
    current.node = RequestHeader.node(request);
    current.newParent = RequestHeader.newParent(request);
    current.thread = RequestHeader.pid(request);
  }

  /** The kernel's number of the request. */
  static long unique() {
    return CURRENT.get().unique;
  }

  /** The kernel's node ID, not the inode number. */
  static long node() {
    return CURRENT.get().node;
  }

  /** The node ID of a rename's target directory. */
  static long newParent() {
    return CURRENT.get().newParent;
  }

  static int thread() {
    return CURRENT.get().thread;
  }
}
