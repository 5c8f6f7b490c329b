package io.distfs.integration.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.distfs.client.machine.Machine;
import io.distfs.integration.harness.Shell;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("root")
final class HostNameTest {

  public static void main(String[] arguments) {
    System.out.println(Machine.hostName());
  }

  @Test
  void hostWhoseNameDoesNotResolveIsStillShownByIt() {
    String script = "echo unlisted >/proc/sys/kernel/hostname; exec \"$@\"";
    assertThat(
            Shell.ok(
                List.of(
                    "unshare",
                    "--uts",
                    "--net",
                    "sh",
                    "-ec",
                    script,
                    "sh",
                    System.getProperty("java.home") + "/bin/java",
                    "-cp",
                    System.getProperty("java.class.path"),
                    HostNameTest.class.getName())))
        .contains("unlisted");
  }
}
