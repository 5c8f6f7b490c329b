package io.distfs.csi.controller;

import io.distfs.csi.proto.CapacityRange;
import io.distfs.csi.rpc.Calls;
import io.distfs.shared.setting.Setting;
import io.grpc.Status;

/** A requested range of sizes. In requests and in quotas, 0 is "no limit". */
record Capacity(long requiredBytes, long limitBytes) {
  static Capacity of(CapacityRange range) {
    long required = range.getRequiredBytes();
    long limit = range.getLimitBytes();
    if (required < 0 || limit < 0 || (limit > 0 && required > limit)) {
      throw Calls.error(
          Status.INVALID_ARGUMENT,
          "capacity_range from %d to %d bytes is negative or empty",
          required,
          limit);
    }
    Capacity capacity = new Capacity(required, limit);
    if (!Setting.QUOTA.accepts(capacity.bytes())) {
      throw Calls.error(
          Status.OUT_OF_RANGE, "%d bytes are more than the largest quota", capacity.bytes());
    }
    return capacity;
  }

  /** The quota to set. */
  long bytes() {
    return requiredBytes > 0 ? requiredBytes : limitBytes;
  }

  boolean includes(long quota) {
    return quota == 0
        ? limitBytes == 0
        : quota >= requiredBytes && (limitBytes == 0 || quota <= limitBytes);
  }
}
