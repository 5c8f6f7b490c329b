package io.distfs.integration.volumes;

import static org.assertj.core.api.Assertions.assertThat;

import io.distfs.csi.proto.GetPluginInfoRequest;
import io.distfs.integration.harness.Checkout;
import java.io.File;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.assertj.core.api.Assertions;

/** A process of {@code distfs-csi}, with a client of it. */
final class Plugin implements AutoCloseable {
  final CsiClient client;

  private final ProcessBuilder command;
  private Process process;

  Plugin(Path socket, String... arguments) throws IOException {
    command =
        new ProcessBuilder(
                Stream.of(
                        List.of(Checkout.bin("distfs-csi")),
                        List.of(arguments),
                        List.of("--endpoint", "unix://" + socket))
                    .flatMap(List::stream)
                    .toList())
            .redirectErrorStream(true)
            .redirectOutput(ProcessBuilder.Redirect.appendTo(new File(socket + ".log")));
    client = new CsiClient(socket);
    process = launch();
  }

  private Process launch() throws IOException {
    Process started = command.start();
    client.eventually(
        () -> {
          assertThat(started.isAlive())
              .as(() -> Assertions.contentOf(command.redirectOutput().file()))
              .isTrue();
          assertThat(
                  client
                      .identity()
                      .getPluginInfo(GetPluginInfoRequest.getDefaultInstance())
                      .getName())
              .isEqualTo("csi.distfs.io");
        });
    return started;
  }

  long pid() {
    return process.pid();
  }

  int awaitExit() {
    CsiClient.await("the exit").until(() -> !process.isAlive());
    return process.exitValue();
  }

  void kill() {
    process.destroyForcibly().onExit().join();
  }

  void start() throws IOException {
    process = launch();
    client.eventually(client::probe);
  }

  @Override
  public void close() {
    client.close();
    kill();
  }
}
