package io.distfs.shared.proc;

import io.distfs.shared.fs.Credentials;
import java.io.IOException;
import java.util.List;
import java.util.stream.Stream;

/**
 * One reading of proc_pid_status(5). A method that declares IOException throws it if its field is
 * missing, as some are for a zombie. Immutable.
 */
public final class ProcessStatus {
  /** In the signal masks, signal 1 is bit 0. */
  private static final long SIGKILL = 1L << 8;

  private final String text;

  ProcessStatus(String text) {
    this.text = text;
  }

  /** R if runnable, D in uninterruptible sleep, and so on. */
  public char state() throws IOException {
    return required("State").charAt(0);
  }

  /** The process of a thread. */
  public int processId() throws IOException {
    return Integer.parseInt(required("Tgid"));
  }

  /** The filesystem IDs, which follow the real, effective and saved ones, and the groups. */
  public Credentials credentials() throws IOException {
    return new Credentials(
        ids(required("Uid")).getLast(), ids(required("Gid")).getLast(), ids(field("Groups")));
  }

  public int umask() throws IOException {
    return Integer.parseInt(required("Umask"), 8);
  }

  /** The effective set, with a bit for each number of capabilities(7). */
  public long capabilities() {
    return mask("CapEff");
  }

  /** Whether SIGKILL is pending for the thread or its process. */
  public boolean isKilled() {
    return ((mask("SigPnd") | mask("ShdPnd")) & SIGKILL) != 0;
  }

  /** Resident memory that no file backs. */
  public long anonymousBytes() throws IOException {
    return Long.parseLong(required("RssAnon").replace(" kB", "")) << 10;
  }

  private static List<Integer> ids(String field) {
    return Stream.of(field.split("\\s+"))
        .filter(word -> !word.isEmpty())
        .limit(Credentials.GROUPS_MAX)
        .map(Integer::parseUnsignedInt)
        .toList();
  }

  private long mask(String name) {
    String value = field(name);
    return value.isEmpty() ? 0 : Long.parseUnsignedLong(value, 16);
  }

  private String required(String name) throws IOException {
    String value = field(name);
    if (value.isEmpty()) {
      throw new IOException("the status of the process has no field " + name);
    }
    return value;
  }

  /** The process chooses its name, which is the first line, but the kernel escapes its newlines. */
  private String field(String name) {
    String label = "\n" + name + ":";
    int start = text.indexOf(label);
    return start < 0
        ? ""
        : text.substring(start + label.length(), text.indexOf('\n', start + 1)).strip();
  }
}
