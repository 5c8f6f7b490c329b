package io.distfs.csi.controller;

import com.google.common.collect.ConcurrentHashMultiset;
import com.google.common.collect.Multiset;
import io.distfs.client.admin.SnapshotClient;
import io.distfs.csi.proto.Snapshot;
import io.distfs.csi.rpc.Calls;
import io.distfs.csi.rpc.InFlight;
import io.distfs.csi.rpc.Names;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.fs.FileName;
import io.distfs.shared.fs.SnapshotInfo;
import io.distfs.shared.id.InodeId;
import io.grpc.Status;
import java.util.Comparator;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The snapshots of volumes, with IDs of the form {@code VOLUME/NAME}. Thread-safe; blocks. */
final class Snapshots {
  private static final Logger LOG = LoggerFactory.getLogger(Snapshots.class);

  private final Directory root;
  private final SnapshotClient client;
  private final Reaper reaper;
  private final InFlight names = new InFlight();
  private final Multiset<String> beingCopied = ConcurrentHashMultiset.create();

  Snapshots(Directory root, SnapshotClient client, Reaper reaper) {
    this.root = root;
    this.client = client;
    this.reaper = reaper;
  }

  private record Found(String volume, SnapshotInfo info) {
    String id() {
      return volume + "/" + info.name();
    }
  }

  Snapshot create(String volume, String name) {
    return names.exclusively(
        name,
        () -> {
          Found found =
              all()
                  .filter(info -> info.name().equals(FileName.of(name)))
                  .flatMap(this::withVolume)
                  .min(Comparator.comparing(one -> !one.volume().equals(volume)))
                  .orElseGet(() -> take(volume, name));
          if (!found.volume().equals(volume)) {
            throw Calls.error(
                Status.ALREADY_EXISTS, "snapshot %s exists, of volume %s", name, found.volume());
          }
          return describe(found);
        });
  }

  private Found take(String volume, String name) {
    Directory directory = VolumeDirectory.require(root, volume).directory();
    InodeId taken = client.takeComplete(directory.inode(), FileName.of(name));
    if (root.at(taken).child(Names.DATA) == null) {
      client.delete(directory.inode(), FileName.of(name));
      reaper.visit(volume);
      throw Calls.error(Status.NOT_FOUND, "volume %s was deleted meanwhile", volume);
    }
    LOG.info("created snapshot {}/{}", volume, name);
    return require(volume + "/" + name);
  }

  void delete(String id) {

    if (beingCopied.contains(id)) {
      throw Calls.error(
          Status.FAILED_PRECONDITION, "a volume is being created from snapshot %s", id);
    }
    Found found = find(id).orElse(null);
    if (found == null) {
      return;
    }
    client.delete(found.info().directory(), found.info().name());
    LOG.info("deleted snapshot {}", id);
    reaper.visit(found.volume());
  }

  /** Runs a copy from the volume's directory in a snapshot, and refuses its deletion meanwhile. */
  void copying(String id, Consumer<Directory> copy) {
    beingCopied.add(id);
    try {
      copy.accept(root.at(require(id).info().root()));
    } finally {
      beingCopied.remove(id);
    }
  }

  /** An empty ID selects all. */
  Page<Snapshot> list(String volume, String id, Page.Request page) {
    Stream<Found> candidates =
        !id.isEmpty()
            ? find(id).stream()
            : !volume.isEmpty()
                ? ofVolume(Names.checked("source_volume_id", volume))
                : all().filter(info -> info.number() > page.after()).flatMap(this::withVolume);
    return page.take(
        candidates
            .filter(
                found ->
                    found.info().number() > page.after()
                        && (volume.isEmpty() || found.volume().equals(volume)))
            .map(found -> Map.entry(found.info().number(), describe(found))));
  }

  private Found require(String id) {
    return find(id)
        .orElseThrow(() -> Calls.error(Status.NOT_FOUND, "snapshot %s does not exist", id));
  }

  private Optional<Found> find(String id) {
    return ofVolume(Names.checked("the volume in snapshot_id", id.split("/", 2)[0]))
        .filter(found -> found.id().equals(id))
        .findAny();
  }

  private Stream<Found> ofVolume(String id) {
    VolumeDirectory volume = VolumeDirectory.find(root, id);
    try {
      return volume == null
          ? Stream.empty()
          : client.list(volume.directory().inode(), false).stream()
              .map(info -> new Found(id, info));
    } catch (FsException e) {
      if (e.errno() != Errno.ESTALE) {
        throw e;
      }
      return Stream.empty(); // the reaper has just removed it, so it had none
    }
  }

  private Stream<SnapshotInfo> all() {
    return client.list(root.inode(), true).stream();
  }

  /** Empty for a snapshot of any other directory below the root. */
  private Stream<Found> withVolume(SnapshotInfo info) {
    if (root.at(info.directory()).xattr(VolumeDirectory.REQUEST) == null) {
      return Stream.empty();
    }
    String path = client.path(info.directory());
    String id = path.substring(path.lastIndexOf('/') + 1);
    return root.at(info.directory()).equals(root.child(id))
        ? Stream.of(new Found(id, info))
        : Stream.empty();
  }

  private Snapshot describe(Found found) {
    Snapshot.Builder snapshot =
        Snapshot.newBuilder()
            .setSnapshotId(found.id())
            .setSourceVolumeId(found.volume())
            .setSizeBytes(root.at(found.info().root()).capacityBytes())
            .setReadyToUse(true);
    snapshot
        .getCreationTimeBuilder()
        .setSeconds(found.info().created().seconds())
        .setNanos(found.info().created().nanos());
    return snapshot.build();
  }
}
