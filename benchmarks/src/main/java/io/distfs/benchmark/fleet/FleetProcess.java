package io.distfs.benchmark.fleet;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.file.Path;

/** Controls a {@link FleetMain}. Confined to one thread. */
final class FleetProcess implements AutoCloseable {
  private final Process process;

  FleetProcess(Path directory, int clients) throws IOException {
    process =
        new ProcessBuilder(
                "setsid", // as for the servers: its threads must not starve the light client
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Xms" + (256 + 8 * clients) + "m",
                "-Xmx" + (512 + 16 * clients) + "m",
                "-XX:MaxDirectMemorySize=" + (512 + 64 * clients) + "m",
                // G1 allocates under a lock, at which the threads of all clients would queue.
                "-XX:+UseParallelGC",
                "-XX:+UseTransparentHugePages",
                "-XX:TieredStopAtLevel=1", // the servers need the cores more
                // Each mount has its own carriers and arenas. With two for all clients, tasks
                // starve and event loops wait for each other until leases expire.
                "-Djdk.virtualThreadScheduler.parallelism=" + Math.max(2, clients / 10),
                "-Dio.netty.allocator.numDirectArenas=" + Math.max(2, clients / 4),
                "--enable-native-access=ALL-UNNAMED",
                "--sun-misc-unsafe-memory-access=allow",
                "-Dio.netty.leakDetection.level=disabled",
                // Each client would spend 0.1 s on hashing the password of Netty's key store in
                // memory.
                "-Dkeystore.pkcs12.keyPbeIterationCount=1",
                "-Dlogback.configurationFile=logback-distfs-server.xml",
                "-cp",
                System.getProperty("java.class.path"),
                FleetMain.class.getName(),
                Integer.toString(clients))
            .directory(directory.toFile())
            .redirectError(directory.resolve("clients.log").toFile())
            .start();
  }

  /** Returns when all clients have finished the phase. */
  Tally.Total run(Phase phase) throws IOException {

    process.outputWriter(UTF_8).append(phase.name()).append('\n').flush();
    String result = process.inputReader(UTF_8).readLine();
    if (result == null) {
      throw new IOException("the clients' process has exited; see clients.log");
    }
    return Tally.Total.parse(result);
  }

  void kill() {
    Process _ = process.destroyForcibly().onExit().join();
  }

  @Override
  public void close() {
    kill();
  }
}
