package io.distfs.server.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.alipay.sofa.jraft.entity.LocalStorageOutter.LocalSnapshotPbMeta;
import com.alipay.sofa.jraft.rpc.RpcRequests.GetFileRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.GetFileResponse;
import com.google.protobuf.ByteString;
import io.distfs.shared.cluster.HostPort;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.transport.Lane;
import io.distfs.shared.transport.MessageKind;
import io.distfs.shared.transport.Reply;
import io.distfs.shared.transport.RpcClient;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SnapshotDownloadTest {
  private static final int CHUNK_BYTES = 100;
  private static final int FILE_BYTES = 1000;

  @TempDir private Path folder;

  private final Sender sender = new Sender();

  /** Serves the files of a directory, and fails after so many chunks. */
  private final class Sender implements RpcClient {
    private final LocalSnapshotPbMeta.Builder listing = LocalSnapshotPbMeta.newBuilder();
    private final Map<String, byte[]> files = new HashMap<>();
    private int chunksLeft = Integer.MAX_VALUE;
    private int sentBytes;
    private int shortChunkAt = -1;

    void put(String name, int seed) throws IOException {
      byte[] content = new byte[FILE_BYTES];
      new Random(seed).nextBytes(content);
      files.put(name, content);
      String sum = FileSum.of(Files.write(folder.resolve("scratch"), content)).toString();
      listing.addFilesBuilder().setName(name).getMetaBuilder().setChecksum(sum);
    }

    @Override
    public CompletableFuture<Reply> call(
        HostPort to, Lane lane, MessageKind kind, Outgoing message, Duration deadline) {
      GetFileRequest request =
          (GetFileRequest) RaftMessageCodec.decode(message.header(), message.payload());
      GetFileResponse.Builder response = GetFileResponse.newBuilder();
      byte[] file = files.get(request.getFilename());
      if (file == null) {
        response.setData(listing.build().toByteString()).setEof(true);
      } else if (chunksLeft-- <= 0) {
        return CompletableFuture.failedFuture(new FsException(Errno.ETIMEDOUT, "the link is down"));
      } else {
        int from = (int) request.getOffset();
        int bytes = Math.min(from == shortChunkAt ? 1 : CHUNK_BYTES, file.length - from);
        sentBytes += bytes;
        response
            .setData(ByteString.copyFrom(file, from, bytes))
            .setEof(from + bytes == file.length);
      }
      Outgoing reply = RaftMessageCodec.encode(response.build());
      return CompletableFuture.completedFuture(new Reply(reply.header(), reply.payload()));
    }

    @Override
    public CompletableFuture<Void> post(
        HostPort to, Lane lane, MessageKind kind, Outgoing message, Duration deadline) {
      throw new UnsupportedOperationException();
    }

    @Override
    public void close() {}
  }

  /** By a new object each time, as after a restart. */
  private void download(int chunks) throws IOException {
    sender.chunksLeft = chunks;
    long _ =
        new SnapshotDownload(folder.resolve("copy"), (_, _) -> {})
            .from(new RemoteSnapshot(sender, HostPort.parse("127.0.0.1:1"), 1, () -> false));
  }

  private void assertCopied(String... names) throws IOException {
    try (Stream<Path> copied = Files.list(folder.resolve("copy/state"))) {
      assertThat(copied.map(file -> "state/" + file.getFileName()))
          .containsExactlyInAnyOrder(names);
    }
    for (String name : names) {
      assertThat(folder.resolve("copy").resolve(name))
          .hasBinaryContent(Objects.requireNonNull(sender.files.get(name)));
    }
  }

  @Test
  void interruptedDownloadContinuesInTheMiddleOfAFile() throws IOException {
    sender.put("state/a", 1);
    sender.put("state/b", 2);
    assertThatThrownBy(() -> download(15)).hasMessageContaining("the link is down");

    download(Integer.MAX_VALUE);

    assertCopied("state/a", "state/b");
    assertThat(sender.sentBytes).isEqualTo(2 * FILE_BYTES);
  }

  @Test
  void newerSnapshotReusesOnlyFilesWithTheSameSum() throws IOException {
    sender.put("state/changed", 1);
    sender.put("state/gone", 2);
    sender.put("state/same", 3);
    download(Integer.MAX_VALUE);
    sender.listing.clear();
    sender.put("state/changed", 4);
    sender.put("state/same", 3);

    download(Integer.MAX_VALUE);

    assertCopied("state/changed", "state/same");
    assertThat(sender.sentBytes).isEqualTo(4 * FILE_BYTES);
  }

  @Test
  void fileThatArrivesChangedIsRefusedAndFetchedAgain() throws IOException {
    sender.put("state/a", 1);
    byte[] content = Objects.requireNonNull(sender.files.get("state/a"));
    content[0] ^= 1;
    assertThatThrownBy(() -> download(Integer.MAX_VALUE)).hasMessageContaining("checksum");
    content[0] ^= 1;

    download(Integer.MAX_VALUE);

    assertCopied("state/a");
  }

  @Test
  void nameOutsideTheSnapshotIsRefused() throws IOException {
    sender.put("../escaped", 1);

    assertThatThrownBy(() -> download(Integer.MAX_VALUE)).hasMessageContaining("outside");
    assertThat(folder.resolve("escaped")).doesNotExist();
  }

  /** The most chunks that were requested and not yet written. */
  private int mostInFlight(LongSupplier nanoClock) throws IOException {
    int bytes = 100 * CHUNK_BYTES;
    sender.files.put("large", new byte[bytes]);
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    AtomicInteger most = new AtomicInteger();
    BooleanSupplier onWait =
        () -> {
          most.accumulateAndGet((sender.sentBytes - out.size()) / CHUNK_BYTES, Math::max);
          return false;
        };
    new ChunkPipeline(
            new RemoteSnapshot(sender, HostPort.parse("127.0.0.1:1"), 1, onWait), nanoClock)
        .copy("large", 0, bytes, out);
    assertThat(out.size()).isEqualTo(bytes).isEqualTo(sender.sentBytes);
    return most.get();
  }

  @Test
  void fastLinkHasManyChunksInFlight() throws IOException {
    assertThat(mostInFlight(() -> 0)).isEqualTo(ChunkPipeline.IN_FLIGHT_MAX);
  }

  @Test
  void slowLinkHasOneChunkInFlight() throws IOException {
    assertThat(mostInFlight(() -> TimeUnit.SECONDS.toNanos(sender.sentBytes))).isEqualTo(1);
  }

  @Test
  void shortChunkLeavesNoGap() throws IOException {
    sender.put("state/a", 1);
    sender.shortChunkAt = 3 * CHUNK_BYTES;
    download(Integer.MAX_VALUE);
    assertCopied("state/a");
  }
}
