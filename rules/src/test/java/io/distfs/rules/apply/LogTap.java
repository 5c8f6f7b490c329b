package io.distfs.rules.apply;

import io.distfs.rules.row.MetaStore;
import io.distfs.shared.cluster.ClusterMap;
import io.distfs.shared.fs.Timestamp;
import io.distfs.shared.message.Command;
import io.distfs.shared.wire.CommandCodec;
import io.distfs.shared.wire.WireWriter;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.WeakHashMap;

/**
 * Saves the entries that tests apply, one file per store. {@code scripts/record-log} builds it into
 * a released version, so it may use only what every release has. Thread-safe.
 *
 * <pre>
 *   i32 level, i32 length, cluster map; then for each entry:
 *   i64 index, i64 seconds, i32 nanos, i32 commands; for each: i32 length, the command
 * </pre>
 */
public final class LogTap {
  /** Model tests play thousands of histories, and the first few reach most rules. */
  private static final int LOGS_PER_TEST_MAX = 2;

  private static final long LOG_BYTES_MAX = 96 << 10;
  private static final Map<MetaStore, Path> FILES = new WeakHashMap<>();
  private static final Map<String, Integer> LOGS_BY_TEST = new HashMap<>();

  private LogTap() {}

  /** Begins the log of a store. */
  public static synchronized void formatted(MetaStore store, ClusterMap map, int level) {
    String test = runningTest();
    int number = LOGS_BY_TEST.merge(test, 1, Integer::sum);
    if (number > LOGS_PER_TEST_MAX) {
      return;
    }
    Path file = Path.of(System.getenv("DISTFS_LOG_TAP"), test + "." + number);
    FILES.put(store, file);
    try (DataOutputStream out = new DataOutputStream(Files.newOutputStream(file))) {
      WireWriter writer = new WireWriter();
      io.distfs.shared.wire.ClusterMapCodec.MAP.write(writer, map);
      out.writeInt(level);
      writeSized(out, writer.toBuffer());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Appends an entry. */
  public static synchronized void applied(
      MetaStore store, long index, Timestamp time, List<Command> commands) {
    Path file = FILES.get(store);
    if (file == null || file.toFile().length() > LOG_BYTES_MAX) {
      return;
    }
    List<ByteBuffer> encoded = commands.stream().map(CommandCodec::encode).toList();
    try (DataOutputStream out =
        new DataOutputStream(Files.newOutputStream(file, StandardOpenOption.APPEND))) {
      out.writeLong(index);
      out.writeLong(time.seconds());
      out.writeInt(time.nanos());
      out.writeInt(encoded.size());
      for (ByteBuffer command : encoded) {
        writeSized(out, command);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Writes a length and the remaining bytes. */
  public static void writeSized(DataOutputStream out, ByteBuffer buffer) throws IOException {
    byte[] bytes = new byte[buffer.remaining()];
    buffer.duplicate().get(bytes);
    out.writeInt(bytes.length);
    out.write(bytes);
  }

  /** The outermost method of a test class, numbered where it is a fixture of several tests. */
  private static String runningTest() {
    List<StackTraceElement> stack = List.of(new Throwable().getStackTrace());
    String method =
        stack.reversed().stream()
            .filter(frame -> frame.getClassName().endsWith("Test"))
            .map(frame -> frame.getFileName() + "-" + frame.getMethodName())
            .findFirst()
            .orElse("other");
    boolean isFixture =
        stack.stream()
            .anyMatch(frame -> frame.getMethodName().matches("intercept(BeforeEach|TestClass).*"));
    return isFixture ? method + LOGS_BY_TEST.merge(method, 1, Integer::sum) : method;
  }
}
