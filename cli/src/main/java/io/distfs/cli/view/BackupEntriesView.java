package io.distfs.cli.view;

import io.distfs.client.backup.BackupRestore;
import io.distfs.shared.fs.ByteString;
import io.distfs.shared.fs.FileType;
import io.distfs.shared.inspect.Printable;
import io.distfs.shared.json.JsonText;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Consumer;

/**
 * The output of {@code distfs backup ls}. It holds and sorts one page at a time. Not thread-safe.
 */
public final class BackupEntriesView {
  private static final int PAGE_MAX = 20_000;

  /** Indexed by {@link FileType#directoryType}. */
  private static final String TYPE_LETTERS = "?pc?d?b?-?l?s";

  private static final String PERMISSIONS = "rwxrwxrwx";

  private final boolean isJson;
  private final ZoneId zone;
  private final Consumer<String> out;
  private final List<BackupRestore.Entry> page = new ArrayList<>();
  private long count;

  /** With what prints a part of the output. */
  public BackupEntriesView(boolean isJson, ZoneId zone, Consumer<String> out) {
    this.isJson = isJson;
    this.zone = zone;
    this.out = out;
  }

  public void add(BackupRestore.Entry entry) {
    page.add(entry);
    if (page.size() == PAGE_MAX) {
      flush();
    }
  }

  public void finish() {
    flush();
    if (isJson) {
      out.accept(count == 0 ? "{\"entries\": []}\n" : "]}\n");
    }
  }

  private void flush() {
    page.sort(Comparator.comparing(BackupRestore.Entry::name));
    StringBuilder text = new StringBuilder();
    for (BackupRestore.Entry entry : page) {
      text.append(
          isJson
              ? (count == 0 ? "{\"entries\": [" : ", ") + JsonText.of(json(entry))
              : line(entry));
      count++;
    }
    page.clear();
    out.accept(text.toString());
  }

  private String line(BackupRestore.Entry entry) {
    return String.format(
        Locale.ROOT,
        "%s %5s %5s %12d %s %s%s\n",
        mode(entry.mode()),
        Integer.toUnsignedString(entry.uid()),
        Integer.toUnsignedString(entry.gid()),
        entry.size(),
        time(entry.mtime().seconds()),
        name(entry),
        entry.target().length() == 0 ? "" : " -> " + Printable.of(entry.target()));
  }

  /** A file can have any time. */
  private String time(long seconds) {
    return Math.abs(seconds >> Integer.SIZE) > Byte.MAX_VALUE
        ? Long.toString(seconds)
        : Units.time(seconds, zone);
  }

  /** As ls(1) shows it. */
  private static String mode(int mode) {
    StringBuilder text =
        new StringBuilder().append(TYPE_LETTERS.charAt(FileType.ofMode(mode).directoryType()));
    for (int index = 0; index < PERMISSIONS.length(); index++) {
      boolean isSet = (mode & (0400 >> index)) != 0;
      if (index % 3 == 2 && (mode & (04000 >> (index / 3))) != 0) {
        text.append((isSet ? "sst" : "SST").charAt(index / 3));
      } else {
        text.append(isSet ? PERMISSIONS.charAt(index) : '-');
      }
    }
    return text.toString();
  }

  private static String name(BackupRestore.Entry entry) {
    return Printable.of(ByteString.wrap(entry.name().bytes()));
  }

  private static Map<String, Object> json(BackupRestore.Entry entry) {
    Map<String, Object> json = new LinkedHashMap<>();
    json.put("name", name(entry));
    json.put(
        "type", FileType.ofMode(entry.mode()).name().toLowerCase(Locale.ROOT).replace('_', '-'));
    json.put("mode", entry.mode() & ~FileType.MASK);
    json.put("uid", Integer.toUnsignedLong(entry.uid()));
    json.put("gid", Integer.toUnsignedLong(entry.gid()));
    json.put("size", entry.size());
    json.put("mtime", entry.mtime().seconds());
    json.put("target", Printable.of(entry.target()));
    return json;
  }
}
