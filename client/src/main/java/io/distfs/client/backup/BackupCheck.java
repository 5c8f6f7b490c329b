package io.distfs.client.backup;

import io.distfs.client.backup.ObjectName.Kind;
import io.distfs.shared.error.FsException;
import io.distfs.shared.id.ClusterId;
import io.distfs.shared.runtime.Scheduler;
import io.distfs.shared.store.BackupId;
import io.distfs.shared.store.BackupNote;
import io.distfs.shared.store.BackupRecord;
import io.distfs.shared.store.ObjectRequest;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * Finds out which backups of this cluster can still be restored. A listing only raises suspicions:
 * damage is confirmed by reading. It takes no lock. Used once, by one thread.
 */
public final class BackupCheck implements AutoCloseable {
  /** A sample is this share of the objects, within the bounds below. Providers charge for it. */
  private static final int SAMPLE_ONE_IN = 100;

  private static final int SAMPLE_MIN = 8;
  private static final int SAMPLE_MAX = 64;

  /** How much is downloaded, beside manifests. */
  public enum Depth {
    PRESENCE,
    SAMPLE,
    ALL
  }

  /** The verdicts, and the heads of the intact backups. */
  public record Findings(List<Head> intact, List<BackupId> damaged) {}

  private final Repository repository;
  private final BackupListener listener;
  private final Listing trees = new Listing(Kind.TREES);
  private final Listing chunks = new Listing(Kind.CHUNKS);
  private final Listing markers = new Listing(Kind.DAMAGED);

  /** For the backups of a cluster in a bucket. */
  public BackupCheck(BackupBucket bucket, ClusterId cluster, BackupListener listener) {
    this.repository = new Repository(bucket, cluster);
    this.listener = listener;
  }

  /** The objects of one kind. */
  private final class Listing implements AutoCloseable {
    /** The length of one that a read has found damaged. No object is empty. */
    private static final int SUSPECT = 0;

    private final Kind kind;
    private final Spool<ObjectName> names =
        new Spool<>(ItemCodec::writeObject, ItemCodec::readObject);
    private final DiskMap lengths = new DiskMap();
    private long count;

    Listing(Kind kind) {
      this.kind = kind;
    }

    void load() {
      repository.list(kind, this::add);
    }

    void add(ObjectName name, int bytes) {
      names.add(name);
      lengths.put(name.key(), Math.max(SUSPECT, bytes));
      count++;
    }

    /** Reads all, or evenly spaced ones from a random start. */
    void read(Depth depth, Consumer<ObjectName> onDamage) {
      long step =
          depth == Depth.ALL
              ? 1
              : Math.max(1, count / Math.clamp(count / SAMPLE_ONE_IN, SAMPLE_MIN, SAMPLE_MAX));
      long index = Scheduler.current().random().nextLong(step);
      try (Pipeline reads = new Pipeline()) {
        for (ObjectName name : names) {
          if (index++ % step == 0) {
            reads.submit(
                0,
                () -> repository.store().read(repository.path(kind, name)).finding(),
                finding -> {
                  if (finding != ObjectRequest.Finding.INTACT) {
                    lengths.put(name.key(), SUSPECT);
                  }
                  if (finding == ObjectRequest.Finding.DAMAGED) {
                    onDamage.accept(name);
                  }
                });
          }
        }
        reads.drain();
      }
    }

    @Override
    public void close() {
      names.close();
      lengths.close();
    }
  }

  /**
   * Checks final records. An outage is thrown.
   *
   * @param doubted the backups that were found damaged before, which only reading can clear
   */
  public Findings run(List<BackupRecord> backups, Set<BackupId> doubted, Depth depth) {
    trees.load();
    chunks.load();
    markers.load();
    if (depth != Depth.PRESENCE) {
      trees.read(depth, _ -> {});
      chunks.read(depth, this::mark);
    }
    var findings = new Findings(new ArrayList<>(), new ArrayList<>());
    for (BackupRecord backup : backups) {
      repository
          .lastHead(backup.id())
          .filter(_ -> isIntact(backup, doubted.contains(backup.id())))
          .ifPresentOrElse(findings.intact::add, () -> findings.damaged.add(backup.id()));
    }
    return findings;
  }

  private void mark(ObjectName object) {
    if (!markers.lengths.contains(object.key())) {
      markers.add(object, 1);
      try {
        repository.markDamaged(object);
      } catch (FsException e) { // a full bucket can be checked all the same
        listener.notice("cannot mark a damaged object: " + e.detail());
      }
    }
  }

  private boolean isIntact(BackupRecord backup, boolean isDoubted) {
    AtomicBoolean isSuspect = new AtomicBoolean(isDoubted);
    boolean isWhole =
        Manifest.forEach(
            repository,
            backup.id(),
            backup.trees(),
            entry -> isSuspect.compareAndSet(false, isSuspect(entry)));
    return isWhole && (!isSuspect.get() || readsSuspects(backup));
  }

  private boolean isSuspect(Manifest.Entry entry) {
    DiskMap.Key key = entry.name().key();
    return entry.kind() == Kind.TREES
        ? trees.lengths.get(key) != entry.bytes()
        : chunks.lengths.get(key) != entry.bytes() || markers.lengths.contains(key);
  }

  /**
   * Whether its trees, and its own chunks in suspect objects, can be read. Other parts of those
   * objects may be damaged.
   */
  private boolean readsSuspects(BackupRecord backup) {
    for (int number = 0; number < backup.trees(); number++) {
      List<Item> items = repository.tree(new ObjectName(backup.id(), number)).orElse(null);
      if (items == null) {
        return false;
      }
      Map<ObjectName, List<Item>> suspects = new LinkedHashMap<>();
      for (Item item : items) {
        if (item instanceof Item.Chunk chunk
            && !chunk.isUnreadable()
            && isSuspect(Manifest.Entry.of(chunk))) {
          suspects.computeIfAbsent(chunk.range().object(), _ -> new ArrayList<>()).add(chunk);
        }
      }
      if (!suspects.values().stream().allMatch(this::areIntact)) {
        return false;
      }
    }
    return true;
  }

  /** A few at a time, since compressed chunks can be far larger than their object. */
  private boolean areIntact(List<Item> ofObject) {
    List<Item> batch = new ArrayList<>();
    long bytes = 0;
    for (Iterator<Item> rest = ofObject.iterator(); rest.hasNext(); ) {
      Item item = rest.next();
      batch.add(item);
      bytes += ((Item.Chunk) item).length();
      if (bytes >= ObjectRequest.BYTES_MAX || !rest.hasNext()) {
        if (new ChunkFetch(repository).fetch(batch).size() < Set.copyOf(batch).size()) {
          return false;
        }
        batch.clear();
        bytes = 0;
      }
    }
    return true;
  }

  /** Notes the findings. With {@link Depth#PRESENCE}, only those that differ from the notes. */
  public void record(BackupStore store, Findings findings, Depth depth) {
    Set<BackupId> finished = store.noted(BackupNote.Fact.FINISHED);
    Set<BackupId> damaged = store.noted(BackupNote.Fact.DAMAGED);
    boolean notesAll = depth != Depth.PRESENCE;
    findings.intact.stream()
        .filter(head -> !finished.contains(head.id()))
        .collect(
            Collectors.groupingBy(
                Head::finishing, TreeMap::new, Collectors.mapping(Head::id, Collectors.toList())))
        .forEach(store::note);
    store.note(
        BackupNote.Event.FOUND_DAMAGED,
        findings.damaged.stream().filter(id -> notesAll || !damaged.contains(id)).toList());
    store.note(
        BackupNote.Event.FOUND_INTACT,
        findings.intact.stream()
            .map(Head::id)
            .filter(id -> notesAll || damaged.contains(id))
            .toList());
  }

  @Override
  public void close() {
    trees.close();
    chunks.close();
    markers.close();
  }
}
