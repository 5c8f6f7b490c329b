package io.distfs.server.metadata;

import static org.assertj.core.api.Assertions.assertThat;

import io.distfs.rules.apply.LogTap;
import io.distfs.shared.fs.Timestamp;
import java.io.ByteArrayInputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.Test;

/**
 * Turns what {@link LogTap} has saved into a file of {@code RecordedLogTest}. Only {@code
 * scripts/record-log} runs it, inside a released version.
 *
 * <p>It applies the entries again instead of trusting the states of the tests, since some tests
 * write into their store.
 */
final class LogRecorder {
  private final Set<String> kinds = new TreeSet<>();

  private record Entry(long index, ByteBuffer bytes, LogReplay.Digest digest) {}

  @Test
  void recordedLogsHoldEveryKindOfCommand() throws IOException {
    Path tapped = Path.of(System.getenv("DISTFS_LOG_TAP"));
    Path target = tapped.resolveSibling("log.gz");
    try (Stream<Path> listing = Files.list(tapped);
        DataOutputStream out =
            new DataOutputStream(new GZIPOutputStream(Files.newOutputStream(target)))) {
      List<Path> files = listing.sorted().toList();
      out.writeInt(files.size());
      for (Path file : files) {
        out.writeUTF(file.getFileName().toString());
        copy(new DataInputStream(new ByteArrayInputStream(Files.readAllBytes(file))), out);
      }
    }
    assertThat(kinds).containsAll(LogReplay.allKinds());
    System.out.printf("recorded %d kinds of command%n", kinds.size());
  }

  private void copy(DataInputStream in, DataOutputStream out) throws IOException {
    int level = in.readInt();
    ByteBuffer map = LogReplay.readSized(in);
    LogReplay replay = new LogReplay(level, map);
    List<Entry> entries = new ArrayList<>();
    try {
      while (in.available() > 0) {
        long index = in.readLong();
        ByteBuffer entry = readEntry(in);
        entries.add(new Entry(index, entry, replay.apply(index, entry)));
      }
    } catch (RuntimeException e) {
      System.out.println("a log ends at an entry that no server would apply: " + e);
    }
    kinds.addAll(replay.kinds());
    out.writeInt(level);
    LogTap.writeSized(out, map);
    out.writeInt(entries.size());
    for (Entry entry : entries) {
      out.writeLong(entry.index());
      LogTap.writeSized(out, entry.bytes());
      out.writeInt(entry.digest().outcomes());
      out.writeLong(entry.digest().state());
    }
    out.writeLong(replay.stateHash());
  }

  private static ByteBuffer readEntry(DataInputStream in) throws IOException {
    Timestamp time = new Timestamp(in.readLong(), in.readInt());
    List<ByteBuffer> commands = new ArrayList<>();
    for (int left = in.readInt(); left > 0; left--) {
      commands.add(LogReplay.readSized(in));
    }
    return BatchCodec.encode(new Batch(time, commands));
  }
}
