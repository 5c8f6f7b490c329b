package io.distfs.benchmark.fleet;

import io.distfs.client.vfs.Vfs;
import java.nio.file.Path;

/** The work of one client. One phase runs at a time. */
final class Workload {
  /** The threads of a data loader. */
  static final int READERS = 4;

  private static final Path DATASET = Path.of("dataset");
  private static final int SAMPLES = 100;
  private static final int SHARDS = 4;
  private static final int SHARD_BYTES = 2 << 20;
  private static final int OBJECTS = 100;
  private static final int SMALL_BYTES = 2048;
  private static final int CHECKPOINTS = 2;
  private static final int CHECKPOINT_BYTES = 2 << 20;

  private final ClientFiles files;
  private final int client;
  private final Path home;

  /** Stays open until the client is killed. */
  private final Vfs.OpenFile log;

  Workload(ClientFiles files, int client) {
    this.files = files;
    this.client = client;
    home = home(client);
    log = files.create(home.resolve("log"));
    files.sync();
  }

  /** Writes the dataset, and a directory for each client. */
  static void prepare(ClientFiles files, int clients) {
    files.makeDirectory(DATASET);
    for (int file = 0; file < SHARDS + SAMPLES; file++) {
      files.write(datasetFile(file), datasetBytes(file), file);
    }
    for (int client = 0; client < clients; client++) {
      files.makeDirectory(home(client));
    }
    files.sync();
  }

  /** The share of one of the {@link #READERS}. */
  void read(int reader, Tally tally) {
    tally.time(() -> files.list(DATASET, SHARDS + SAMPLES));
    for (int next = reader; next < SHARDS + SAMPLES; next += READERS) {
      int file = next;
      tally.time(() -> files.read(datasetFile(file), datasetBytes(file), file));
    }
  }

  void sync() {
    files.sync();
  }

  /** As a compiler: an intermediate file, and an output that is renamed when it is complete. */
  void build(Tally tally) {
    Path directory = home.resolve("build");
    tally.time(() -> files.makeDirectory(directory));
    for (int unit = 0; unit < OBJECTS; unit++) {
      Path assembly = directory.resolve(unit + ".s");
      Path draft = directory.resolve(unit + ".tmp");
      Path object = directory.resolve(unit + ".o");
      tally.time(() -> files.write(assembly, SMALL_BYTES, client));
      tally.time(() -> files.write(draft, SMALL_BYTES, client));
      tally.time(() -> files.rename(draft, object));
      tally.time(() -> files.remove(assembly));
    }
    tally.time(files::sync);
  }

  void checkpoint(Tally tally) {
    Path draft = home.resolve("checkpoint.tmp");
    for (int round = 1; round <= CHECKPOINTS; round++) {
      long seed = checkpointSeed(client, round);
      tally.time(
          () -> {
            files.write(draft, CHECKPOINT_BYTES, seed);
            files.sync();
            files.rename(draft, home.resolve("checkpoint"));
            files.sync();
          });
    }
  }

  void appendToLog(Tally tally) {
    tally.time(
        () -> {
          files.fill(log, SMALL_BYTES, client);
          files.sync();
        });
  }

  /** Checks all that a killed client has made durable, and removes its log. */
  static void collect(ClientFiles files, int client) {
    Path home = home(client);
    files.read(home.resolve("log"), SMALL_BYTES, client);
    files.read(home.resolve("checkpoint"), CHECKPOINT_BYTES, checkpointSeed(client, CHECKPOINTS));
    files.list(home.resolve("build"), OBJECTS);
    files.remove(home.resolve("log"));
    files.sync();
  }

  private static long checkpointSeed(int client, int round) {
    return (long) client * CHECKPOINTS + round;
  }

  private static Path home(int client) {
    return Path.of("client" + client);
  }

  private static Path datasetFile(int file) {
    return DATASET.resolve("file" + file);
  }

  private static int datasetBytes(int file) {
    return file < SHARDS ? SHARD_BYTES : SMALL_BYTES;
  }
}
