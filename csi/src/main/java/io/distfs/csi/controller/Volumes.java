package io.distfs.csi.controller;

import io.distfs.csi.proto.Volume;
import io.distfs.csi.rpc.Calls;
import io.distfs.csi.rpc.InFlight;
import io.distfs.csi.rpc.Names;
import io.distfs.shared.fs.DirectoryEntry;
import io.distfs.shared.message.Answer;
import io.distfs.shared.setting.Quota;
import io.distfs.shared.setting.Setting;
import io.grpc.Status;
import java.util.Map;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The calls on volumes, each of which may be repeated. Thread-safe; blocks. */
record Volumes(Directory root, InFlight inFlight, Provisioner provisioner, Reaper reaper) {
  private static final Logger LOG = LoggerFactory.getLogger(Volumes.class);

  Volume create(VolumeRequest request) {
    try {
      return inFlight.exclusively(request.id(), () -> findOrCreate(request));
    } finally {
      reaper.visit(request.id());
    }
  }

  private Volume findOrCreate(VolumeRequest request) {
    VolumeDirectory volume = VolumeDirectory.existing(root, request.id());
    if (volume == null) {
      provisioner.create(request);
      LOG.info("created volume {}: {}", request.id(), request.text());
      volume = VolumeDirectory.require(root, request.id());
    }
    Volume.Builder result = describe(volume).putAllVolumeContext(request.context());
    if (!volume.request().equals(request.text())
        || !request.capacity().includes(result.getCapacityBytes())) {
      throw Calls.error(
          Status.ALREADY_EXISTS,
          "volume %s exists with %d bytes and %s",
          request.id(),
          result.getCapacityBytes(),
          volume.request());
    }
    return (request.hasSource() ? result.setContentSource(request.source()) : result).build();
  }

  void delete(String id) {
    inFlight.run(
        id,
        () -> {
          VolumeDirectory volume = VolumeDirectory.existing(root, id);
          if (volume != null) {
            volume.discard(Names.DATA);
            LOG.info("deleted volume {}", id);
          }
        });
    reaper.visit(id);
  }

  /** Returns the size afterwards. It never lowers a quota, nor sets one where there is none. */
  long expand(String id, Capacity capacity) {
    return inFlight.exclusively(
        id,
        () -> {
          Directory volume = VolumeDirectory.require(root, id).directory();
          long bytes = volume.capacityBytes();
          if (bytes > 0 && bytes < capacity.bytes()) {
            volume.set(Map.of(Setting.QUOTA, capacity.bytes()));
            LOG.info("expanded volume {} to {} bytes", id, capacity.bytes());
          } else if (!capacity.includes(bytes)) {
            throw Calls.error(
                Status.OUT_OF_RANGE,
                "volume %s is larger than %d bytes, and cannot shrink",
                id,
                capacity.limitBytes());
          }
          return Math.max(bytes, capacity.bytes());
        });
  }

  Page<Volume> list(Page.Request page) {
    return page.take(
        candidates(page.after())
            .mapMulti(
                (entry, found) -> {
                  VolumeDirectory volume = VolumeDirectory.existing(root, entry.name().toString());
                  if (volume != null) {
                    found.accept(Map.entry(entry.cookie(), describe(volume).build()));
                  }
                }));
  }

  /** Continues the removals that an earlier controller began. */
  void resume() { // Listed whole first, so that a failure leaves no reaper running.
    candidates(0).toList().forEach(entry -> reaper.visit(entry.name().toString()));
  }

  /** The free space, within the quotas at and above the root. */
  long availableBytes() {
    Answer.Usage usage = root.usage();
    return Math.max(
        0,
        usage.quotas().stream()
            .mapToLong(Quota::bytesLeft)
            .reduce(usage.statistics().freeBytes(), Math::min));
  }

  private Stream<DirectoryEntry> candidates(long cookie) {
    return root.children(cookie).filter(entry -> Names.isId(entry.name().toString()));
  }

  private static Volume.Builder describe(VolumeDirectory volume) {
    return Volume.newBuilder()
        .setVolumeId(volume.id())
        .setCapacityBytes(volume.directory().capacityBytes());
  }
}
