package io.distfs.mount.point;

import io.distfs.client.call.Waiting;
import io.distfs.client.clock.ClientClock;
import io.distfs.client.clock.Deadline;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.libc.FileDescriptors;
import io.distfs.shared.libc.LibC;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Set;
import java.util.stream.Stream;

/**
 * A child started by posix_spawn(3). Unlike one of {@link ProcessBuilder} it inherits descriptors,
 * and needs no jspawnhelper, which refuses a running JVM once a newer JDK is installed. Confined to
 * one thread.
 */
public final class ChildProcess {

  /** The number of the first descriptor that a child is given. */
  public static final int FIRST_DESCRIPTOR = 3;

  /** More than {@code posix_spawn_file_actions_t} takes. */
  private static final int ACTIONS_BYTES = 256;

  /** A search of PATH could touch the mount while no daemon serves it. */
  private static final Path BASH = Path.of("/bin/bash");

  /** These have a new shell look at directories, run other code or time out. */
  private static final Set<String> SHELL_VARIABLES =
      Set.of("PWD", "OLDPWD", "BASH_ENV", "SHELLOPTS", "TMOUT");

  private static final int WNOHANG = 1;
  private static final Duration POLL_INTERVAL = Duration.ofMillis(5);

  private final int pid;

  private ChildProcess(int pid) {
    this.pid = pid;
  }

  /**
   * Starts a program with this process's environment.
   *
   * @param command the program's path or name, and its arguments
   * @param variables additions to its environment, NAME=VALUE
   */
  public static ChildProcess start(List<String> command, String... variables) {
    return start(command, List.of(), variables);
  }

  /**
   * As {@link #start(List, String...)}, with these descriptors numbered from {@link
   * #FIRST_DESCRIPTOR} on.
   */
  public static ChildProcess start(
      List<String> command, List<Integer> descriptors, String... variables) {
    List<Integer> copies = new ArrayList<>();
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment actions = arena.allocate(ACTIONS_BYTES, Long.BYTES);
      LibC.POSIX_SPAWN_FILE_ACTIONS_INIT.call(actions);
      try {
        for (int descriptor : descriptors) {
          // It may have the number that another is to get.
          copies.add(FileDescriptors.duplicate(descriptor));
          LibC.POSIX_SPAWN_FILE_ACTIONS_ADDDUP2.call(
              actions, copies.getLast(), FIRST_DESCRIPTOR + copies.size() - 1);
        }
        return spawn(command, actions, variables);
      } finally {
        LibC.POSIX_SPAWN_FILE_ACTIONS_DESTROY.call(actions);
        copies.forEach(FileDescriptors::close);
      }
    }
  }

  /** Runs a bash script that inherits only these descriptors and the standard ones. */
  public static ChildProcess bash(
      String script, List<String> arguments, List<Integer> descriptors, List<String> variables) {
    // The JVM opens its files and sockets without O_CLOEXEC, and a lasting child would keep them.
    List<String> command =
        new ArrayList<>(
            List.of(
                Files.isExecutable(BASH) ? BASH.toString() : "bash",
                "--norc",
                "-c",
                """
    for fd in /proc/self/fd/*; do fd=${fd##*/}; ((fd < %d)) || exec {fd}>&-; done
    """
                        .formatted(FIRST_DESCRIPTOR + descriptors.size())
                    + script,
                "bash"));
    command.addAll(arguments);
    return start(command, descriptors, variables.toArray(String[]::new));
  }

  public int pid() {
    return pid;
  }

  private static ChildProcess spawn(
      List<String> command, MemorySegment actions, String... variables) {
    Map<String, String> inherited = new HashMap<>(System.getenv());
    inherited.keySet().removeAll(SHELL_VARIABLES);
    Stream.of(variables)
        .forEach(variable -> inherited.remove(variable.substring(0, variable.indexOf('='))));
    List<String> environment = new ArrayList<>(List.of(variables));
    inherited.forEach((name, value) -> environment.add(name + "=" + value));
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment pid = arena.allocate(ValueLayout.JAVA_INT);
      long result =
          LibC.POSIX_SPAWNP.tryCall(
              pid,
              command.getFirst(),
              actions,
              MemorySegment.NULL,
              strings(arena, command),
              strings(arena, environment));
      if (result < 0) {
        Errno errno = LibC.errno(result);
        throw new FsException(errno, command.getFirst() + " cannot be run: " + errno.words());
      }
      return new ChildProcess(pid.get(ValueLayout.JAVA_INT, 0));
    }
  }

  /** Waits for its end; its exit code, or 128 and the number of the signal that killed it. */
  public int await() {
    return waitpid(0).orElseThrow();
  }

  /** As {@link #await()}, but kills the child at the limit and then returns empty. */
  public OptionalInt await(Duration limit) {
    Deadline deadline = Deadline.in(ClientClock.system(), limit);
    while (!deadline.passed()) {
      OptionalInt status = waitpid(WNOHANG);
      if (status.isPresent()) {
        return status;
      }
      Waiting.pause(POLL_INTERVAL);
    }
    ProcessHandle.of(pid).ifPresent(ProcessHandle::destroyForcibly);
    return OptionalInt.empty();
  }

  private OptionalInt waitpid(int options) {
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment status = arena.allocate(ValueLayout.JAVA_INT);
      if (LibC.WAITPID.callRestarting(pid, status, options) == 0) {
        return OptionalInt.empty();
      }
      int word = status.get(ValueLayout.JAVA_INT, 0);
      return OptionalInt.of((word & 0x7f) == 0 ? (word >>> 8) & 0xff : 128 + (word & 0x7f));
    }
  }

  /** A NULL-terminated array of C strings. */
  private static MemorySegment strings(Arena arena, List<String> texts) {
    MemorySegment array = arena.allocate(ValueLayout.ADDRESS, texts.size() + 1L);
    for (int i = 0; i < texts.size(); i++) {
      array.setAtIndex(ValueLayout.ADDRESS, i, LibC.string(arena, texts.get(i)));
    }
    return array;
  }
}
