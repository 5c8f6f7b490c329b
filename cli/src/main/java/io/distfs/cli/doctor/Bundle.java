package io.distfs.cli.doctor;

import io.distfs.shared.error.FsException;
import io.distfs.shared.error.Reasons;
import java.io.IOException;
import java.nio.channels.Channels;
import java.nio.channels.SeekableByteChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;

/**
 * A zip archive of text files for a bug report. Tokens are removed from every entry. Confined to
 * one thread.
 */
final class Bundle {

  private static final int TAIL_BYTES = 1 << 20;
  private static final Pattern TOKEN = Pattern.compile("distfs-(mount|server)-A[\\w-]*");

  /** Produces an entry; called only if the bundle is written. */
  @FunctionalInterface
  interface Source {
    String read() throws IOException;
  }

  private final Map<String, Source> entries = new LinkedHashMap<>();

  void add(String name, Source source) {
    entries.put(name, source);
  }

  /** Adds the last mebibyte of a log. */
  void addLog(Path file) {
    add("logs" + file.toAbsolutePath().normalize(), () -> tail(file));
  }

  /** Creates the file, readable only by its owner. An entry that cannot be collected says why. */
  void write(Path file) throws IOException {
    try (ZipOutputStream zip =
        new ZipOutputStream(
            Channels.newOutputStream(
                Files.newByteChannel(
                    file,
                    Set.of(StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE),
                    PosixFilePermissions.asFileAttribute(
                        PosixFilePermissions.fromString("rw-------")))))) {
      for (Map.Entry<String, Source> entry : entries.entrySet()) {
        zip.putNextEntry(new ZipEntry(entry.getKey()));
        zip.write(withoutTokens(read(entry.getValue())).getBytes(StandardCharsets.UTF_8));
      }
    }
  }

  static String withoutTokens(String text) {
    return TOKEN.matcher(text).replaceAll("[token removed]");
  }

  private static String read(Source source) {
    try {
      return source.read();
    } catch (IOException | FsException e) {
      return "not collected: " + Reasons.of(e) + "\n";
    }
  }

  // No links: one in a log directory could lead to a key.
  private static String tail(Path file) throws IOException {
    if (!Files.isRegularFile(file, LinkOption.NOFOLLOW_LINKS)) {
      throw new IOException(file + " is not a regular file");
    }
    try (SeekableByteChannel log = Files.newByteChannel(file, LinkOption.NOFOLLOW_LINKS)) {
      log.position(Math.max(0, log.size() - TAIL_BYTES));
      return new String(
          Channels.newInputStream(log).readNBytes(TAIL_BYTES), StandardCharsets.UTF_8);
    }
  }
}
