package io.distfs.shared.transport;

import io.distfs.shared.key.KeyHolder;
import org.jspecify.annotations.Nullable;

/** What a connection from another machine does with a request, before any handler sees it. */
public final class KeyDecisions {
  private KeyDecisions() {}

  /** "yes", "no" or "EROFS"; the holder is null for an unknown key. */
  public static String permission(@Nullable KeyHolder holder, MessageKind kind) {
    FrameHeader request = new FrameHeader(FrameType.REQUEST, kind.number(), 1, 0, 0, 0);
    if (KeyRules.refusal(holder, request) != null) {
      return "no";
    }
    boolean isReadOnly = holder instanceof KeyHolder.Mount mount && mount.readOnly();
    return isReadOnly && !kind.permitsReadOnlyKeys() ? "EROFS" : "yes";
  }
}
