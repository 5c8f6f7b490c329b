package io.distfs.server.setup;

import io.distfs.shared.config.TypedYaml;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.file.DurableFile;
import io.distfs.shared.libc.Accounts;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFileAttributes;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Completes a configuration file: what people wrote there stays as it is. Stateless. */
public final class SettingsFile {
  private static final String BYTE_ORDER_MARK = "\ufeff";
  private static final Pattern KEY = Pattern.compile("[\"']?([\\w-]+)");

  private SettingsFile() {}

  /**
   * Adds keys at the end of a file, or makes it.
   *
   * @param wanted keys the file does not have, or with another value, and their values
   * @return whether the file has changed
   */
  public static boolean complete(Path file, Map<String, String> wanted) {
    if (wanted.isEmpty()) {
      return false;
    }
    try {
      boolean isThere = Files.exists(file);
      byte[] before = isThere ? Files.readAllBytes(file) : new byte[0];
      Path folder = file.toAbsolutePath().getParent();
      if (folder != null) {
        Files.createDirectories(folder);
      }
      var rights = isThere ? Files.readAttributes(file, PosixFileAttributes.class) : null;
      DurableFile.replace(file, completed(before, wanted));
      if (rights != null) {
        restore(file, rights);
      }
      return true;
    } catch (IOException e) {
      throw new FsException(Errno.EIO, "cannot write " + file + ": " + e, e);
    }
  }

  /** The service may read the file by its owner or group only. Nobody but root gives files away. */
  private static void restore(Path file, PosixFileAttributes rights) throws IOException {
    if (Accounts.own() == Accounts.ROOT) {
      Files.setOwner(file, rights.owner());
      Files.setAttribute(file, "posix:group", rights.group());
    }
    Files.setPosixFilePermissions(file, rights.permissions());
  }

  /** In the file's own encoding; what is added is ASCII. */
  private static byte[] completed(byte[] before, Map<String, String> wanted) {
    Charset found = TypedYaml.encoding(before);
    // As Latin-1 every byte stays what it is, also those of a comment that are no UTF-8.
    Charset lossless = found.equals(StandardCharsets.UTF_8) ? StandardCharsets.ISO_8859_1 : found;
    String text = new String(before, lossless);
    String mark = new String(BYTE_ORDER_MARK.getBytes(found), lossless);
    String start = text.startsWith(mark) ? mark : "";
    return (start + completed(text.substring(start.length()), wanted)).getBytes(lossless);
  }

  static String completed(String before, Map<String, String> wanted) {
    StringBuilder text = new StringBuilder();
    before
        .lines()
        .filter(line -> !wanted.containsKey(keyOf(line)))
        .forEach(line -> text.append(line).append('\n'));
    text.append(text.isEmpty() ? "" : "\n").append("# Written by 'distfs-server'.\n");
    wanted.forEach((key, value) -> text.append(key).append(": ").append(value).append('\n'));
    return text.toString();
  }

  /** Empty for a line without one. */
  private static String keyOf(String line) {
    Matcher key = KEY.matcher(line);
    return key.lookingAt() ? key.group(1) : "";
  }
}
