package io.distfs.shared.inspect;

/**
 * A process that uses a mount. Immutable.
 *
 * @param pid 0 for the kernel, or a process in a pid namespace that the mount cannot see
 * @param command empty if it is not known
 */
public record Caller(int pid, String command) {
  public static final Caller UNKNOWN = new Caller(0, "");

  @Override
  public String toString() {
    return "pid " + pid + (command.isEmpty() ? "" : " (" + Printable.of(command) + ")");
  }
}
