package io.distfs.shared.transport;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

final class FreePortTest {
  /** Prints the port that it is given. */
  static final class Neighbour {
    private Neighbour() {}

    static void main() {
      System.out.println(FreePort.next().port());
    }
  }

  /** Ports that nobody has bound look free, so only a common order keeps two JVMs apart. */
  @Test
  void jvmsOfOneCheckoutTakePortsInTurn() throws IOException, InterruptedException {
    int before = FreePort.next().port();
    int ofNeighbour = portOfAnotherJvm();
    int after = FreePort.next().port();

    assertThat(Math.floorMod(ofNeighbour - before, FreePort.COUNT))
        .isPositive()
        .isLessThan(Math.floorMod(after - before, FreePort.COUNT));
  }

  private static int portOfAnotherJvm() throws IOException, InterruptedException {
    Process neighbour =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Ddistfs.root=" + System.getProperty("distfs.root", "."),
                "-cp",
                System.getProperty("java.class.path"),
                Neighbour.class.getName())
            .redirectErrorStream(true)
            .start();
    try {
      var lines = neighbour.inputReader().lines().toList();
      assertThat(neighbour.waitFor()).as("%s", lines).isZero();
      return Integer.parseInt(lines.getLast());
    } finally {
      neighbour.destroyForcibly();
    }
  }
}
