package io.distfs.integration.harness;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * Runs a Java program of the tests with a network, mounts and processes of its own: it can cut
 * wires and fill disks, and nothing of it is left when it ends.
 */
public final class OwnMachine {
  private static final List<String> APART =
      List.of("unshare", "--net", "--mount", "--pid", "--fork", "--kill-child", "--mount-proc");

  /**
   * The mounts of other tests come along as copies, and a filesystem ends with its last copy: they
   * would wait for the end of this machine to be unmounted.
   */
  private static final List<String> WITHOUT_MOUNTS_OF_OTHERS =
      List.of(
          "bash",
          "-c",
          """
          awk '$2 ~ "^/tmp/" { print $2 }' /proc/self/mounts | tac | while read -r point; do
            umount --lazy --no-canonicalize "$(printf '%b' "$point")"
          done
          exec "$@"
          """,
          "own-machine");

  private OwnMachine() {}

  /**
   * Returns how it ended; fails if it has not after this time.
   *
   * @param main its class, of the tests
   */
  public static Shell.Output run(Duration limit, Class<?> main, List<String> arguments) {
    List<String> program = new ArrayList<>(java(main));
    program.addAll(arguments);
    return run(limit, program);
  }

  /** The same for any program, given with its arguments. */
  public static Shell.Output run(Duration limit, List<String> program) {
    List<String> command = new ArrayList<>(APART);
    command.addAll(WITHOUT_MOUNTS_OF_OTHERS);
    command.addAll(program);
    return Shell.run(limit, command);
  }

  /** The command for a Java program of the tests, without arguments. */
  public static List<String> java(Class<?> main) {
    return List.of(
        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
        "-Xmx512m",
        "-XX:+UseSerialGC",
        "-XX:TieredStopAtLevel=1",
        "--enable-native-access=ALL-UNNAMED",
        "--sun-misc-unsafe-memory-access=allow",
        "-cp",
        System.getProperty("java.class.path"),
        main.getName());
  }
}
