package io.distfs.client.vfs;

import static org.assertj.core.api.Assertions.assertThat;

import io.distfs.client.fake.FakeCluster;
import io.distfs.shared.error.Errno;
import io.distfs.shared.fs.Attributes;
import io.distfs.shared.fs.ByteString;
import io.distfs.shared.fs.Credentials;
import io.distfs.shared.fs.DirectoryEntry;
import io.distfs.shared.fs.FileMap;
import io.distfs.shared.fs.FileName;
import io.distfs.shared.fs.FileType;
import io.distfs.shared.fs.InlineSegment;
import io.distfs.shared.fs.Timestamp;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.message.Answer;
import io.distfs.shared.message.Lease;
import io.distfs.shared.message.Query;
import io.distfs.shared.wire.AnswerCodec;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * A whole client reads a million files of a computed tree, which takes no memory itself. The
 * children of directory n are the inodes 100 n to 100 n + 99.
 */
@Tag("full")
class LargeWalkTest {
  private static final int FAN_OUT = 100;
  private static final int FILES = 1_000_000;
  private static final int FILE_BYTES = 1024;

  private final AtomicInteger queries = new AtomicInteger();
  private final List<Long> heapSamples = new ArrayList<>();
  private int filesRead;

  @Test
  void memoryStaysBounded() {
    FakeCluster cluster = new FakeCluster(1);
    long before = liveBytes();
    try (TestClient client = TestClient.library(cluster)) {
      cluster.leases.leasedAnswers = this::answer;
      client.takeLeases(_ -> {});
      walk(client, InodeId.ROOT);
    }
    long heap = Runtime.getRuntime().maxMemory();
    System.out.printf(
        "%d queries; live MiB of %d: %s%n",
        queries.get(), heap >> 20, heapSamples.stream().map(bytes -> bytes >> 20).toList());
    assertThat(filesRead).isEqualTo(FILES);
    assertThat(queries).hasValueLessThan(FILES / 20);
    assertThat(heapSamples).allMatch(bytes -> bytes - before < heap / 2);
    assertThat(heapSamples.getLast() - heapSamples.get(6)).isLessThan(heap / 32);
  }

  private void walk(TestClient client, InodeId directory) {
    for (String name : client.names(directory)) {
      Attributes entry = client.vfs.lookup(directory, FileName.of(name));
      if (entry.type() == FileType.DIRECTORY) {
        walk(client, entry.inode());
        continue;
      }
      Vfs.OpenFile file = client.vfs.open(entry.inode(), 0, Credentials.ROOT);
      assertThat(ByteBuffer.wrap(client.read(file, 0, FILE_BYTES)).getLong())
          .isEqualTo(entry.inode().value());
      client.vfs.release(file);
      if (++filesRead % (FILES / 10) == 0) {
        heapSamples.add(liveBytes());
      }
    }
  }

  private static long liveBytes() {
    System.gc();
    return Runtime.getRuntime().totalMemory() - Runtime.getRuntime().freeMemory();
  }

  /** Passes through the codec, so that objects are shared no more than in a real response. */
  private Answer answer(Query query) {
    queries.incrementAndGet();
    Answer answer =
        switch (query) {
          case Query.GetAttributes get -> new Answer.Node(attributes(get.inode()));
          case Query.Lookup lookup -> {
            InodeId found = new InodeId(Long.parseLong(lookup.names().getFirst().toString()));
            yield new Answer.Chain(List.of(attributes(found)), Errno.OK, List.of());
          }
          case Query.ReadDirectory read -> listing(read.directory(), read.cookie());
          case Query.GetListings get ->
              new Answer.Listings(
                  get.inodes().stream()
                      .limit(Lease.LEASES_MAX / (FAN_OUT + 1))
                      .map(directory -> listing(directory, 0))
                      .toList());
          case Query.GetFileMap get -> new Answer.Map(map(get.inode()));
          case Query.GetFileMaps get ->
              new Answer.Maps(get.inodes().stream().map(LargeWalkTest::map).toList());
          default -> new Answer.Refused(Errno.EINVAL);
        };
    return AnswerCodec.MESSAGE.decode(AnswerCodec.MESSAGE.encode(answer));
  }

  private static Answer.Listing listing(InodeId directory, long cookie) {
    long first = directory.value() * FAN_OUT;
    List<DirectoryEntry> entries = new ArrayList<>();
    for (long id = Math.max(first, cookie + 1); id < first + FAN_OUT; id++) {
      Attributes child = attributes(new InodeId(id));
      entries.add(
          new DirectoryEntry(
              FileName.of(Long.toString(id)), id, child.inode(), child.type(), child));
    }
    InodeId parent = new InodeId(Math.max(1, directory.value() / FAN_OUT));
    return new Answer.Listing(attributes(directory), parent, entries, true);
  }

  private static FileMap map(InodeId file) {
    byte[] bytes = ByteBuffer.allocate(FILE_BYTES).putLong(file.value()).array();
    return new FileMap(
        attributes(file),
        List.of(new InlineSegment(0, ByteString.wrap(bytes))),
        List.of(),
        Long.MAX_VALUE);
  }

  private static Attributes attributes(InodeId inode) {
    boolean isFile = inode.value() >= FILES;
    int bytes = isFile ? FILE_BYTES : 0;
    Timestamp old = Timestamp.EPOCH;
    Timestamp future = new Timestamp(1L << 40, 0); // no atime updates, which the fake would record
    return new Attributes(
        inode,
        isFile ? 0100644 : 040755,
        1,
        0,
        0,
        0,
        bytes,
        new Attributes.Content(bytes, bytes, 1),
        new Attributes.Times(future, old, old, old),
        1);
  }
}
