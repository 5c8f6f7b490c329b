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
import io.distfs.shared.store.BackupRecord;
import io.distfs.shared.store.BackupState;
import io.distfs.shared.store.ObjectRequest;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Consumer;
import java.util.function.ObjIntConsumer;
import java.util.function.Predicate;

/** A store whose lock goes to whoever asks last, as if the holder's session had expired. */
final class MemoryStore implements BackupStore {
  private static final ClusterId CLUSTER = new ClusterId(new UUID(1, 1));

  final Map<String, ByteString> objects = new ConcurrentSkipListMap<>();

  /** The offset of an altered byte, by object. */
  final Map<String, Integer> damage = new ConcurrentHashMap<>();

  volatile Predicate<String> isListed = _ -> true;

  /** Runs before each request, with its verb and name. */
  volatile Consumer<String> before = _ -> {};

  final Map<BackupId, BackupRecord> records = new ConcurrentSkipListMap<>();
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
    if (!(change instanceof StoreChange.LockBackups) && !holder.equals(change.session())) {
      throw new FsException(Errno.ENOLCK, "lost the lock");
    }
    switch (change) {
      case StoreChange.LockBackups lock -> holder = lock.session();
      case StoreChange.RecordBackup put -> records.put(put.backup().id(), put.backup());
      case StoreChange.DropBackup drop -> records.remove(drop.id());
    }
  }

  @Override
  public List<ClusterId> clusters() {
    return List.of(new ClusterId(new UUID(0, 0)), CLUSTER);
  }

  @Override
  public void list(String start, ObjIntConsumer<String> visitor) {
    before.accept("list " + start);
    objects.forEach(
        (name, bytes) -> {
          if (name.startsWith(start) && isListed.test(name)) {
            visitor.accept(name, bytes.length());
          }
        });
  }

  @Override
  public void write(String name, ByteBuffer content) {
    before.accept("write " + name);
    assertThat(objects.put(name, ByteString.copyOf(content))).isNull();
  }

  @Override
  public Content read(String name, int objectBytes, int from, int to) {
    before.accept("read " + name);
    ByteString bytes = objects.get(name);
    if (bytes == null) {
      return new Content(ObjectRequest.Finding.MISSING, ByteString.EMPTY);
    }
    int end = objectBytes == 0 ? bytes.length() : to;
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
