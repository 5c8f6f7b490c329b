package io.distfs.server.raft;

import io.distfs.shared.cluster.HostPort;
import io.distfs.shared.id.ServerId;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * A list of words in memory, to which every entry adds one; the answer to an entry is how many
 * there are. Strict: an entry that skips or repeats an index, or says "poison", is refused.
 * Thread-safe.
 */
class ToyState implements ReplicatedState {
  private static final String FILE = "words";

  private final CountDownLatch goOn;
  private volatile Runnable onVerify = () -> {};
  private final Map<ServerId, HostPort> newcomers = new ConcurrentHashMap<>();
  private final List<String> words = new ArrayList<>();
  private long appliedIndex;
  private int applied;
  private int loaded;
  private long paddingBytes;
  private int prepared;
  private int saved;
  private int began;
  private int ended;

  ToyState() {
    this(new CountDownLatch(0));
  }

  /** One that takes its first entry only then. */
  ToyState(CountDownLatch goOn) {
    this.goOn = goOn;
  }

  /** A server comes in that the others do not know from the beginning. */
  void learn(ServerId server, HostPort address) {
    newcomers.put(server, address);
  }

  @Override
  public @Nullable HostPort address(ServerId server) {
    return newcomers.get(server);
  }

  @Override
  public Object apply(long index, ByteBuffer entry) {
    try {
      goOn.await();
    } catch (InterruptedException e) {
      throw new IllegalStateException(e);
    }
    return add(index, entry);
  }

  private synchronized Object add(long index, ByteBuffer entry) {
    if (index <= appliedIndex) {
      throw new IllegalStateException("entry " + index + " after " + appliedIndex);
    }
    String word = StandardCharsets.UTF_8.decode(entry.duplicate()).toString();
    if (word.equals("poison")) {
      throw new IllegalStateException("poison at " + index);
    }
    // Large words come by the dozen, to three members in one heap: one copy of each does.
    words.add(word.intern());
    appliedIndex = index;
    applied++;
    return words.size();
  }

  @Override
  public synchronized long appliedIndex() {
    return appliedIndex;
  }

  @Override
  public synchronized void saveSnapshot(Path folder) throws IOException {
    Path inner = Files.createDirectory(folder.resolve("inner"));
    Files.writeString(inner.resolve(FILE), appliedIndex + "\n" + String.join("\n", words));
    if (paddingBytes > 0) {
      try (RandomAccessFile padding =
          new RandomAccessFile(inner.resolve("padding").toFile(), "rw")) {
        padding.setLength(paddingBytes);
      }
    }
    saved++;
  }

  @Override
  public synchronized void loadSnapshot(Path folder) throws IOException {
    List<String> lines = Files.readAllLines(folder.resolve("inner").resolve(FILE));
    appliedIndex = Long.parseLong(lines.getFirst());
    words.clear();
    words.addAll(lines.subList(1, lines.size()));
    loaded++;
  }

  @Override
  public synchronized void leadershipBegan(long term) {
    began++;
  }

  @Override
  public synchronized void leadershipEnded() {
    ended++;
  }

  synchronized List<String> words() {
    return List.copyOf(words);
  }

  /** How many entries came through {@link #apply}. */
  synchronized int applied() {
    return applied;
  }

  synchronized int loaded() {
    return loaded;
  }

  synchronized int saved() {
    return saved;
  }

  /** How often leadership began and has not ended: 0 or 1. */
  synchronized int leading() {
    return began - ended;
  }

  /** Makes the next snapshots larger by a sparse file. */
  synchronized void padSnapshots(long bytes) {
    paddingBytes = bytes;
  }

  @Override
  public synchronized void prepareSnapshot() {
    prepared += Thread.currentThread().getName().contains("FSMCaller") ? 0 : 1;
  }

  /** How often a snapshot was prepared on another thread than the one that applies. */
  synchronized int prepared() {
    return prepared;
  }

  void onVerify(Runnable task) {
    onVerify = task;
  }

  @Override
  public void verifySnapshot(Path folder, BooleanSupplier isCancelled) {
    onVerify.run();
  }
}
