package io.distfs.integration.takeover;

import io.distfs.mount.takeover.KeeperService;
import java.io.IOException;
import java.nio.file.Path;

/** A process for {@code keeper=SOCKET}. */
final class KeeperMain {
  private KeeperMain() {}

  public static void main(String[] arguments) throws IOException, InterruptedException {
    KeeperService.start(Path.of(arguments[0]));
    Thread.currentThread().join();
  }
}
