package io.distfs.shared.maintenance;

import io.distfs.shared.id.ServerId;

/** A command for one disk. The response is a {@link JobProgress}. */
public record DiskRequest(Action action, ServerId server, String path) {
  /** The name is what goes over the wire. */
  public enum Action {
    DRAIN,
    POLL_DRAIN,
    CANCEL_DRAIN,
    FORGET
  }
}
