package io.distfs.shared.transport;

/** The versions of the messages inside the frames, of which a HELLO offers a range. */
public final class ProtocolVersion {
  /** The only one that 0.4.0 and all earlier releases offer. */
  public static final int LOWEST = 1;

  /**
   * Has the messages of version 1. A server that offers it can raise an old cluster's feature level
   * without the consent of the absent servers.
   */
  public static final int HIGHEST = 2;

  private ProtocolVersion() {}
}
