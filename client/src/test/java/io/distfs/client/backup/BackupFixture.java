package io.distfs.client.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.distfs.client.fake.FakeCluster;
import io.distfs.client.vfs.FakeTools;
import io.distfs.client.vfs.ToolClient;
import io.distfs.client.vfs.Vfs;
import io.distfs.shared.checksum.Crc32c;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.fs.Attributes;
import io.distfs.shared.fs.ByteString;
import io.distfs.shared.fs.DirectoryEntry;
import io.distfs.shared.fs.FileName;
import io.distfs.shared.fs.FileType;
import io.distfs.shared.fs.Timestamp;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.id.SessionId;
import io.distfs.shared.id.SnapshotIds;
import io.distfs.shared.message.Answer;
import io.distfs.shared.message.AwaitedMount;
import io.distfs.shared.message.Mutation;
import io.distfs.shared.message.Query;
import io.distfs.shared.message.Result;
import io.distfs.shared.store.BackupId;
import io.distfs.shared.store.BackupRecord;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;

/** A directory in a fake cluster, and a store for its backups. */
final class BackupFixture implements BackupListener, AutoCloseable {
  static final int MIB = 1 << 20;

  final FakeCluster cluster = new FakeCluster(1);
  final ToolClient client = FakeTools.connect(cluster);
  final TargetFiles files = new TargetFiles(client);
  final MemoryStore store = new MemoryStore();
  final InodeId top = files.makeDirectory(InodeId.ROOT, FileName.of("top"));
  final List<String> lost = new ArrayList<>();
  final List<String> notices = new ArrayList<>();

  /** What the next snapshots may lack. */
  List<AwaitedMount> unflushed = List.of();

  private final Random random = new Random(1);
  private int names;

  FileName newName() {
    return FileName.of("n" + ++names);
  }

  InodeId file(InodeId directory, String name, int bytes) {
    InodeId file = files.close(client.create(directory, FileName.of(name), 0644));
    write(file, 0, bytes);
    return file;
  }

  void write(InodeId file, long offset, int length) {
    byte[] bytes = new byte[length];
    random.nextBytes(bytes);
    Vfs.OpenFile open = client.open(file, true);
    files.write(open, offset, ByteString.wrap(bytes));
    files.close(open);
  }

  /** Of a new snapshot, in a new session. */
  BackupCreation.Created create(BackupCreation.Option... options) {
    FileName name = newName();
    var taken = (Result.Granted) client.metadata().mutate(new Mutation.TakeSnapshot(top, name));
    try (ToolClient own = FakeTools.connect(cluster)) {
      return new BackupCreation(store, own, this)
          .run(
              new BackupCreation.Request(
                  top,
                  ByteString.wrap(name.bytes()),
                  () -> new BackupCreation.Snapshot(SnapshotIds.of(taken.first(), top), unflushed),
                  Set.of(options)));
    }
  }

  void delete(BackupId id) {
    names++;
    new BackupDeletion(store, new SessionId(-names)).run(List.of(id));
  }

  List<Head> list() {
    return new BackupCatalog(store).list().heads();
  }

  InodeId restore(BackupId id) {
    return restore(id, "", newName());
  }

  InodeId restore(BackupId id, String path, FileName name) {
    try (ToolClient own = FakeTools.connect(cluster)) {
      new BackupRestore(store, id, new BackupPath(path), this)
          .into(own, InodeId.ROOT, name, _ -> {});
    }
    return ((Answer.Chain)
            client.metadata().query(new Query.Lookup(InodeId.ROOT, List.of(name), 0)))
        .steps()
        .getFirst()
        .inode();
  }

  /** Writes a backup of these items, which no filesystem need allow. */
  BackupId forge(Consumer<BackupWriter> items) {
    var id = new BackupId(++names, 0);
    var repository = new Repository(store, MemoryStore.CLUSTER);
    try (var writer = new BackupWriter(repository, id, _ -> {}, this)) {
      writer.add(node(Item.NO_PARENT, "root", 1, FileType.DIRECTORY, 0));
      items.accept(writer);
      Head head = writer.finish(new Head(id, ByteString.of("/top"), ByteString.EMPTY, 0, 0, 0));
      repository.write(ObjectName.Kind.HEADS, head.name(), BackupFormat.encodeHead(head));
      store.records.put(id, new BackupRecord(store.id(), id, top, head.trees(), true));
      return id;
    }
  }

  static Item.Node node(long parent, String name, long inode, FileType type, int size) {
    var time = new Timestamp(1_000_000 + inode, 0);
    return new Item.Node(
        new Item.Link(parent, FileName.of(name), inode),
        new Item.Stat(type.modeBits() | 0755, 0, 1, 0, 0, 0, size, 1, time, time),
        ByteString.EMPTY,
        Map.of(),
        Map.of());
  }

  static void addFile(BackupWriter writer, long parent, String name, long inode, String text) {
    ByteString bytes = ByteString.of(text);
    writer.add(node(parent, name, inode, FileType.REGULAR, bytes.length()));
    if (bytes.length() > 0) {
      var data = new SourceFiles.Data(0, bytes, Item.Chunk.hash(bytes.toByteArray()));
      writer.add(new Item.Chunk(0, bytes.length(), data.sha256(), writer.store(data)));
    }
    writer.add(new Item.End());
  }

  void failAt(String pattern) {
    store.before =
        request -> {
          if (request.matches(pattern)) {
            throw new FsException(Errno.EIO, "outage");
          }
        };
  }

  void assertRestores(BackupId id) {
    assertThat(describe(restore(id))).isEqualTo(describe(top));
    assertThat(lost).isEmpty();
  }

  /** Attributes and content by path. */
  Map<String, List<Object>> describe(InodeId directory) {
    Map<String, List<Object>> all = new TreeMap<>();
    for (DirectoryEntry entry : new SourceFiles(client).list(directory, 0).entries()) {
      Attributes stat = Objects.requireNonNull(entry.attributes());
      List<Object> facts =
          new ArrayList<>(
              List.of(
                  stat.mode(),
                  stat.uid(),
                  stat.nlink(),
                  stat.size(),
                  stat.times().mtime(),
                  stat.content().allocatedBytes()));
      all.put(entry.name().toString(), facts);
      if (entry.type() == FileType.DIRECTORY) {
        describe(entry.inode()).forEach((path, below) -> all.put(entry.name() + "/" + path, below));
      } else {
        ByteBuffer content = ByteBuffer.allocate((int) stat.size());
        Vfs.OpenFile open = client.open(entry.inode(), false);
        assertThat(client.vfs().read(open, 0, content)).isEqualTo(stat.size());
        client.vfs().release(open);
        facts.add(new Crc32c().of(content.flip()));
      }
    }
    return all;
  }

  @Override
  public void progress(long count, long bytes) {}

  @Override
  public void notice(String message) {
    notices.add(message);
  }

  @Override
  public void lost(String path) {
    lost.add(path);
  }

  @Override
  public void omitted(String path, String cause) {
    lost.add(path + ": " + cause);
  }

  @Override
  public void close() {
    client.close();
    cluster.end();
  }
}
