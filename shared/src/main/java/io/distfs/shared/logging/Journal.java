package io.distfs.shared.logging;

import io.distfs.shared.proc.ProcessFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The journal of systemd, where standard error leads to it. Stateless. */
public final class Journal {
  static final int ERROR = 3;
  static final int WARNING = 4;
  static final int INFO = 6;
  static final int DEBUG = 7;

  private static final Path STANDARD_ERROR = ProcessFiles.SELF.descriptor(2);

  private Journal() {}

  /** What a program that cannot go on prints, with the priority of an error for the journal. */
  public static String error(String text) {
    return isStandardError() ? prefixed(ERROR, text) : text;
  }

  /**
   * Whether standard error is the socket that the variable names, systemd.exec(5): a shell that the
   * service started may have sent it elsewhere since.
   */
  static boolean isStandardError() {
    return leadsTo(System.getenv("JOURNAL_STREAM"), STANDARD_ERROR);
  }

  /**
   * @param stream device and inode with a colon between them, or null
   */
  static boolean leadsTo(@Nullable String stream, Path descriptor) {
    if (stream == null) {
      return false;
    }
    try {
      Map<String, Object> file = Files.readAttributes(descriptor, "unix:dev,ino");
      return stream.equals(file.get("dev") + ":" + file.get("ino"));
    } catch (IOException e) {
      return false; // closed, and nobody reads what is written there
    }
  }

  /** Each line with its priority: the journal makes an entry of each, of a stack trace's too. */
  static String prefixed(int priority, String text) {
    String prefix = "<" + priority + ">";
    StringBuilder prefixed = new StringBuilder(text.length() + prefix.length());
    text.lines().forEach(line -> prefixed.append(prefix).append(line).append('\n'));
    return text.endsWith("\n") ? prefixed.toString() : prefixed.substring(0, prefixed.length() - 1);
  }
}
