package io.distfs.csi.controller;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import io.distfs.client.admin.AdminSession;
import io.distfs.client.admin.SnapshotClient;
import io.distfs.client.call.Waiting;
import io.distfs.client.clock.ClientClock;
import io.distfs.client.clock.Deadline;
import io.distfs.client.tree.TreeClone;
import io.distfs.csi.rpc.Calls;
import io.distfs.csi.rpc.Names;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.fs.AttributeChange;
import io.distfs.shared.fs.Credentials;
import io.distfs.shared.fs.FileName;
import io.distfs.shared.message.Mutation;
import io.distfs.shared.setting.Quota;
import io.distfs.shared.setting.Setting;
import io.distfs.shared.setting.SettingText;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.time.Duration;
import java.util.EnumMap;
import java.util.Map;
import java.util.concurrent.Semaphore;
import java.util.function.BiConsumer;
import java.util.function.Supplier;

/**
 * Builds a volume that does not exist. An interrupted attempt leaves none, and the next starts
 * over. Thread-safe; blocks.
 */
final class Provisioner {
  private static final int PRIVATE = 0700;
  private static final int COPIES_MAX = 4;
  private static final int OVERFLOWS_MAX = 256;
  private static final Duration OVERFLOW_TIME = Duration.ofMinutes(30);
  private static final Duration COUNT_POLL = Duration.ofMillis(200);

  private final Directory root;
  private final Snapshots snapshots;
  private final Supplier<AdminSession> sessions;
  private final Semaphore copies = new Semaphore(COPIES_MAX, true);

  /**
   * Copies that ran into a quota. The provisioner retries without end, and would miss an error that
   * comes after its deadline.
   */
  private final Cache<VolumeRequest, StatusRuntimeException> overflows =
      CacheBuilder.newBuilder().maximumSize(OVERFLOWS_MAX).expireAfterWrite(OVERFLOW_TIME).build();

  Provisioner(Directory root, Snapshots snapshots, Supplier<AdminSession> sessions) {
    this.root = root;
    this.snapshots = snapshots;
    this.sessions = sessions;
  }

  void create(VolumeRequest request) {
    if (!request.hasSource()) {
      build(
          request,
          request.capacity().bytes(),
          (volume, draft) -> makeEmpty(volume, draft, request.parameters()));
      return;
    }
    StatusRuntimeException overflow = overflows.getIfPresent(request);
    if (overflow != null) {
      throw overflow;
    }
    copies.acquireUninterruptibly();
    try {
      if (request.source().hasSnapshot()) {
        snapshots.copying(
            request.source().getSnapshot().getSnapshotId(), frozen -> copy(request, frozen));
      } else {
        copyVolume(request);
      }
    } finally {
      copies.release();
    }
  }

  private static void makeEmpty(Directory volume, String name, VolumeParameters parameters) {
    volume.change(
        new Mutation.SetAttributes(
            volume.make(name, PRIVATE).inode(),
            new AttributeChange(
                parameters.mode(), parameters.uid(), parameters.gid(), null, null, null),
            Credentials.ROOT));
  }

  private void copyVolume(VolumeRequest request) {
    Directory source =
        VolumeDirectory.require(
                root,
                Names.checked("the source's volume_id", request.source().getVolume().getVolumeId()))
            .directory();
    // The temporary snapshot ends with this session, also if the controller dies.
    try (AdminSession session = sessions.get()) {
      copy(request, root.at(new SnapshotClient(session).takeComplete(source.inode(), null)));
    }
  }

  private void copy(VolumeRequest request, Directory frozen) {
    Directory data = frozen.child(Names.DATA);
    if (data == null) {
      throw Calls.error(Status.NOT_FOUND, "the source volume had been deleted");
    }
    long sourceBytes = frozen.capacityBytes();
    long bytes = request.capacity().bytes() == 0 ? sourceBytes : request.capacity().bytes();
    if (bytes < sourceBytes) {
      throw Calls.error(
          Status.OUT_OF_RANGE,
          "%d bytes are too few: the source has a size of %d",
          bytes,
          sourceBytes);
    }
    try {
      build(
          request,
          bytes,
          (volume, draft) ->
              new TreeClone(volume.access(), volume.inode(), FileName.of(draft))
                  .from(data.inode(), _ -> {}));
    } catch (FsException e) {
      if (e.errno() != Errno.EDQUOT) {
        throw e;
      }
      StatusRuntimeException overflow =
          Calls.error(
              Status.OUT_OF_RANGE,
              "the source's files exceed the size of %d bytes, quota-files, or another limit in 'distfs quota list'",
              bytes);
      overflows.put(request, overflow);
      throw overflow;
    }
  }

  private void build(VolumeRequest request, long bytes, BiConsumer<Directory, String> fill) {
    Directory volume = prepare(request, bytes);
    while (volume.usage().inodesToCount() > 0) {
      Waiting.pause(COUNT_POLL); // a filesystem's first quota applies only after the count
    }
    Deadline enforced = Deadline.in(ClientClock.system(), Quota.HINT_TIME);
    String draft = VolumeDirectory.draftName();
    fill.accept(volume, draft);
    Waiting.pause(enforced.left());
    // The commit: from here on the volume exists.
    volume.rename(draft, Names.DATA);
  }

  private Directory prepare(VolumeRequest request, long bytes) {
    VolumeDirectory earlier = VolumeDirectory.find(root, request.id());
    if (earlier != null) {
      earlier.drafts().forEach(earlier::discard);
      earlier.removeDiscarded(); // it counts towards the quota
      configure(earlier.directory(), request, bytes);
      return earlier.directory();
    }
    if (root.entry(request.id()) != null) {
      throw Calls.error(
          Status.ALREADY_EXISTS,
          "%s exists in the driver's root, and was not created by the driver",
          request.id());
    }
    // Under its own name it must never lack the xattr, or it would pass for a user's directory.
    String unfinished = ".new-" + request.id();
    boolean _ = root.removeIfEmpty(unfinished);
    Directory volume = root.make(unfinished, PRIVATE);
    try {
      configure(volume, request, bytes);
      root.rename(unfinished, request.id());
    } finally {
      boolean _ = root.removeIfEmpty(unfinished);
    }
    return volume;
  }

  private static void configure(Directory volume, VolumeRequest request, long bytes) {
    Map<Setting, Long> settings = new EnumMap<>(Setting.class);
    volume.settings().keySet().forEach(setting -> settings.put(setting, Setting.INHERIT));
    settings.putAll(request.parameters().settings());
    settings.put(Setting.QUOTA, bytes);
    try {
      volume.set(settings);
    } catch (FsException e) {
      if (e.errno() != Errno.ENODEV) {
        throw e;
      }
      throw Calls.error(
          Status.INVALID_ARGUMENT,
          "class=%s needs more servers, or a store that 'distfs stores' does not list",
          SettingText.format(Setting.CLASS, settings.getOrDefault(Setting.CLASS, Setting.OFF)));
    }
    String claim = request.claim();
    if (claim != null) {
      volume.setXattr(VolumeDirectory.CLAIM, claim);
    }
    volume.setXattr(VolumeDirectory.REQUEST, request.text());
  }
}
