package io.distfs.integration.nemesis;

import static org.assertj.core.api.Assertions.assertThat;

import io.distfs.integration.harness.DataServices;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.setting.Quota;
import io.distfs.shared.setting.Setting;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import org.awaitility.Awaitility;
import org.jspecify.annotations.Nullable;

/**
 * Works in a tree with snapshots, restores, clones, a quota and the trash, and compares all of them
 * with a model. An error leaves the live tree unknown, so another is begun; the snapshots, clones
 * and removed files that were complete must still be right. Confined to one thread at a time.
 */
final class TreeKeeper implements AutoCloseable {
  private static final int NAMES = 6;
  private static final int KEPT_MAX = 3;
  private static final int QUOTA_BYTES = 400 << 10;
  private static final int REST_NANOS = 100_000_000;

  /** One inline, one in a block. */
  private static final List<Integer> SIZES = List.of(3000, 150 << 10);

  private enum Action {
    WRITE,
    SNAPSHOT,
    REMOVE,
    CLONE,
    FILL_QUOTA,
    RESTORE,
    RECOUNT,
    COMPARE
  }

  /** A directory and what it holds. A snapshot has a name in the directory that it is of. */
  private record Version(InodeId root, Map<String, Blob> files, InodeId of, String name) {}

  private record Live(InodeId root, Map<String, Blob> files, InodeId tight, List<Blob> fillers) {}

  private final Place place;
  private final Transcript record;
  private final SplittableRandom random;
  private final WholeFiles files;
  private final DataServices services;
  private final List<Version> snapshots = new ArrayList<>();
  private final List<Version> clones = new ArrayList<>();
  private final Map<InodeId, Blob> removed = new HashMap<>();
  private final Map<Action, Integer> done = new EnumMap<>(Action.class);
  private @Nullable Live live;
  private int serial;

  TreeKeeper(Place place, Transcript record, SplittableRandom random) {
    this.place = place;
    this.record = record;
    this.random = random;
    files = new WholeFiles(place.connect("tree keeper"));
    services = new DataServices(place.servers());
  }

  void workUntil(AtomicBoolean over) {
    while (!over.get()) {
      Action action = Action.values()[random.nextInt(Action.values().length)];
      try {
        perform(action);
      } catch (FsException e) {
        live = null;
        record.failed(0, action, e);
      }
      LockSupport.parkNanos(REST_NANOS);
    }
  }

  /** On a healthy cluster: does everything once more, and finds every removed file in the trash. */
  void finish() {
    List.of(Action.values()).forEach(this::perform);
    snapshots.forEach(this::compare);
    clones.forEach(this::compare);
    Awaitility.await("removed files in the trash")
        .atMost(Duration.ofMinutes(2))
        .untilAsserted(() -> assertThat(inTrash()).containsAll(removed.keySet()));
    removed.forEach((inode, blob) -> files.assertHolds(inode, blob));
    System.out.printf("tree: %s; %d files found in the trash%n", done, removed.size());
  }

  private Set<InodeId> inTrash() {
    Set<InodeId> found = new HashSet<>();
    InodeId trash = files.list(InodeId.ROOT).get(".trash");
    if (trash != null) {
      services.walk(trash, (_, entry) -> found.add(entry.inode()));
    }
    return found;
  }

  private void perform(Action action) {
    Live tree = live == null ? begin() : live;
    live = tree;
    switch (action) {
      case WRITE -> write(tree);
      case SNAPSHOT -> keep(snapshot(tree));
      case REMOVE -> remove(tree);
      case CLONE -> cloneSnapshot(tree);
      case FILL_QUOTA -> fillQuota(tree);
      case RESTORE -> restore(tree);
      case RECOUNT -> {
        recount(tree.root(), List.copyOf(tree.files().values()));
        recount(tree.tight(), tree.fillers());
      }
      case COMPARE -> {
        files.assertHolds(tree.root(), tree.files());
        snapshots.forEach(this::compare);
      }
    }
    done.merge(action, 1, Integer::sum);
  }

  private Live begin() {
    InodeId root = files.makeDirectory(place.folder(), "tree" + serial++);
    InodeId tight = files.makeDirectory(place.folder(), "tight" + serial++);
    services.set(tight, Map.of(Setting.QUOTA, (long) QUOTA_BYTES, Setting.TRASH, Setting.OFF));
    Live tree = new Live(root, new TreeMap<>(), tight, new ArrayList<>());
    write(tree);
    write(tree);
    return tree;
  }

  private void write(Live tree) {
    String name = "f" + random.nextInt(NAMES);
    Blob blob = new Blob(random.nextInt(NAMES), SIZES.get(random.nextInt(SIZES.size())));
    files.write(tree.root(), name, blob);
    tree.files().put(name, blob);
  }

  private void remove(Live tree) {
    for (String name : tree.files().keySet().stream().limit(1).toList()) {
      InodeId inode = files.remove(tree.root(), name);
      removed.put(inode, tree.files().remove(name));
    }
  }

  private Version snapshot(Live tree) {
    String name = "s" + serial++;
    InodeId root = services.snapshot(tree.root(), name);
    return new Version(root, Map.copyOf(tree.files()), tree.root(), name);
  }

  private void keep(Version snapshot) {
    snapshots.add(snapshot);
    if (snapshots.size() > KEPT_MAX) {
      Version oldest = snapshots.removeFirst();
      compare(oldest);
      services.deleteSnapshot(oldest.of(), oldest.name());
    }
  }

  private Version oldestSnapshot(Live tree) {
    if (snapshots.stream().noneMatch(one -> one.of().equals(tree.root()))) {
      keep(snapshot(tree));
    }
    return snapshots.stream().filter(one -> one.of().equals(tree.root())).findFirst().orElseThrow();
  }

  private void cloneSnapshot(Live tree) {
    Version source = oldestSnapshot(tree);
    String name = "clone" + serial++;
    services.clone(source.root(), place.folder(), name);
    InodeId root = files.lookUp(place.folder(), name);
    clones.add(new Version(root, source.files(), place.folder(), name));
    compare(clones.getLast());
  }

  private void restore(Live tree) {
    Version wanted = oldestSnapshot(tree);
    Version undo = snapshot(tree);
    services.restore(wanted.root(), undo.root());
    tree.files().clear();
    tree.files().putAll(wanted.files());
    files.assertHolds(tree.root(), tree.files());
    keep(undo);
  }

  /** A write is refused exactly when it does not fit; then the directory is emptied. */
  private void fillQuota(Live tree) {
    Blob blob = new Blob(random.nextInt(NAMES), SIZES.getLast());
    boolean fits = bytesOf(tree.fillers()) + blob.bytes() <= QUOTA_BYTES;
    try {
      files.write(tree.tight(), "f" + tree.fillers().size(), blob);
      assertThat(fits).as("the write fits into the quota").isTrue();
      tree.fillers().add(blob);
    } catch (FsException e) {
      if (e.errno() != Errno.EDQUOT) {
        throw e;
      }
      assertThat(fits).as("the refused write fits into the quota").isFalse();
      files.list(tree.tight()).keySet().forEach(name -> files.remove(tree.tight(), name));
      tree.fillers().clear();
    }
  }

  private void recount(InodeId directory, List<Blob> blobs) {
    Quota usage = services.usage(directory);
    assertThat(List.of(usage.files(), usage.bytes()))
        .as("files and bytes that the servers count in %s", directory)
        .containsExactly((long) blobs.size(), bytesOf(blobs));
  }

  private static long bytesOf(List<Blob> blobs) {
    return blobs.stream().mapToLong(Blob::bytes).sum();
  }

  private void compare(Version version) {
    files.assertHolds(version.root(), version.files());
  }

  @Override
  public void close() {
    files.close();
    services.close();
  }
}
