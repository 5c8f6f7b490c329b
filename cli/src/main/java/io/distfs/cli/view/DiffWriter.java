package io.distfs.cli.view;

import io.distfs.client.tree.Difference;
import io.distfs.shared.fs.FileName;
import io.distfs.shared.json.JsonText;
import java.io.BufferedOutputStream;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;

/** Prints differences as they are found, since there may be millions. Not thread-safe. */
public final class DiffWriter {
  private static final String JSON_HEAD = "{\"changes\": [";

  private final OutputStream out;
  private final Format format;
  private boolean begun;

  /** Only PRINT0 keeps every byte of a name. */
  public enum Format {
    TEXT,
    JSON,
    PRINT0
  }

  /** Writes to a stream that stays the caller's. */
  public DiffWriter(OutputStream out, Format format) {
    this.out = out;
    this.format = format;
  }

  /**
   * Not by System.out, which hides write errors: a backup must not take a cut list for complete.
   */
  public static DiffWriter toStandardOutput(Format format) {
    return new DiffWriter(
        new BufferedOutputStream(new FileOutputStream(FileDescriptor.out)), format);
  }

  /** The path for people: a directory ends in a slash. */
  public static String text(Difference entry) {
    return FileName.printable(entry.path()) + (entry.isDirectory() ? "/" : "");
  }

  private static String path(Difference entry) {
    return new String(entry.path(), StandardCharsets.UTF_8) + (entry.isDirectory() ? "/" : "");
  }

  /** Prints one; UncheckedIOException. */
  public void write(Difference entry) {
    try {
      switch (format) {
        case TEXT -> print(entry.sign() + " " + text(entry) + "\n");
        case JSON ->
            print(
                (begun ? "," : JSON_HEAD)
                    + "\n  {\"change\": "
                    + JsonText.of(entry.sign())
                    + ", \"path\": "
                    + JsonText.of(path(entry))
                    + "}");
        case PRINT0 -> {
          byte[] path = entry.path();
          if (path[0] == '#' || path[0] == ';') {
            print("./"); // rsync would skip it as a comment, even with --from0
          }
          out.write(path);
          out.write(0);
        }
      }
      begun = true;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Ends the output. */
  public void finish() throws IOException {
    if (format == Format.JSON) {
      print((begun ? "\n" : JSON_HEAD) + "]}\n");
    }
    out.flush();
  }

  private void print(String text) throws IOException {
    out.write(text.getBytes(StandardCharsets.UTF_8));
  }
}
