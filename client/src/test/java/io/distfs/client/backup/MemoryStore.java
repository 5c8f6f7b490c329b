package io.distfs.client.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.fs.ByteString;
import io.distfs.shared.fs.StorageClass;
import io.distfs.shared.id.ClusterId;
import io.distfs.shared.id.SessionId;
import io.distfs.shared.message.StoreChange;
import io.distfs.shared.store.BackupId;
import io.distfs.shared.store.BackupNote;
import io.distfs.shared.store.BackupRecord;
import io.distfs.shared.store.BackupState;
import io.distfs.shared.store.ObjectLayout;
import io.distfs.shared.store.ObjectRequest;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import java.util.function.Predicate;

/** A store whose lock goes to whoever asks last, as if the holder's session had expired. */
final class MemoryStore implements BackupStore {
  static final ClusterId CLUSTER = new ClusterId(new UUID(1, 1));

  final Map<String, ByteString> objects = new ConcurrentSkipListMap<>();

  /** The offset of an altered byte, by object. */
  final Map<String, Integer> damage = new ConcurrentHashMap<>();

  volatile Predicate<String> isListed = _ -> true;

  /** Runs before each request, with its verb and name. */
  volatile Consumer<String> before = _ -> {};

  final Map<BackupId, BackupRecord> records = new ConcurrentSkipListMap<>();
  final LongAdder bytesRead = new LongAdder();
  private final Map<BackupId, BackupNote> notes = new ConcurrentHashMap<>();
  private volatile SessionId holder = SessionId.SYSTEM;

  String find(String part) {
    return objects.keySet().stream().filter(name -> name.contains(part)).findFirst().orElseThrow();
  }

  @Override
  public StorageClass.InStore id() {
    return new StorageClass.InStore("vault");
  }

  @Override
  public BackupState state() {
    before.accept("state");
    return new BackupState(CLUSTER, 0, true, List.copyOf(records.values()));
  }

  @Override
  public void change(StoreChange.OfBackups change) {
    before.accept("change");
    switch (change) {
      case StoreChange.LockBackups lock -> holder = lock.session();
      case StoreChange.RecordBackup put -> {
        requireLock(put.session());
        records.put(put.backup().id(), put.backup());
      }
      case StoreChange.DropBackup drop -> {
        requireLock(drop.session());
        records.remove(drop.id());
        notes.remove(drop.id());
      }
      case StoreChange.NoteBackups note ->
          note.ids().stream()
              .filter(records::containsKey)
              .forEach(id -> notes.put(id, note(id).after(note.event(), 1)));
    }
  }

  private void requireLock(SessionId session) {
    if (!holder.equals(session)) {
      throw new FsException(Errno.ENOLCK, "lost the lock");
    }
  }

  BackupNote note(BackupId id) {
    return notes.getOrDefault(id, BackupNote.empty(id));
  }

  @Override
  public List<BackupNote> notes() {
    return records.keySet().stream().map(this::note).toList();
  }

  @Override
  public Set<String> directories() {
    return new TreeSet<>(List.of(new UUID(0, 0) + "/", CLUSTER + "/", "other/"));
  }

  @Override
  public ObjectRequest.Page list(ObjectRequest.ListObjects request) {
    before.accept("list " + request.start());
    Map<String, Long> sizes = new TreeMap<>();
    objects.forEach(
        (name, bytes) -> {
          if (name.startsWith(request.start()) && isListed.test(name)) {
            sizes.put(name, (long) ObjectLayout.sealedBytes(bytes.length()));
          }
        });
    return new ObjectRequest.Page(sizes, "");
  }

  /** Of the names with that part. */
  long bytes(String part) {
    return objects.entrySet().stream()
        .filter(each -> each.getKey().contains(part))
        .mapToLong(each -> each.getValue().length())
        .sum();
  }

  @Override
  public void write(String name, ByteBuffer content) {
    before.accept("write " + name);
    ByteString bytes = ByteString.copyOf(content);
    assertThat(objects.put(name, bytes)).isIn(null, bytes);
  }

  @Override
  public Content read(String name, int objectBytes, int from, int to) {
    before.accept("read " + name);
    ByteString bytes = objects.get(name);
    if (bytes == null) {
      return new Content(ObjectRequest.Finding.MISSING, ByteString.EMPTY);
    }
    int end = objectBytes == 0 ? bytes.length() : to;
    // A store sends whole frames.
    bytesRead.add(
        Math.min(
                bytes.length(),
                Math.ceilDiv(end, ObjectLayout.FRAME_BYTES) * ObjectLayout.FRAME_BYTES)
            - from / ObjectLayout.FRAME_BYTES * ObjectLayout.FRAME_BYTES);
    int altered = damage.getOrDefault(name, -1);
    return (objectBytes != 0 && objectBytes != bytes.length()) || (from <= altered && altered < end)
        ? new Content(ObjectRequest.Finding.DAMAGED, ByteString.EMPTY)
        : new Content(ObjectRequest.Finding.INTACT, bytes.slice(from, end));
  }

  @Override
  public void delete(String name) {
    before.accept("delete " + name);
    objects.remove(name);
  }
}
