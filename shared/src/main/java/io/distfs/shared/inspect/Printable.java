package io.distfs.shared.inspect;

import io.distfs.shared.fs.ByteString;
import io.distfs.shared.fs.FileName;

/** {@link FileName#printable} for file, host and process names in other forms. Stateless. */
public final class Printable {
  private Printable() {}

  public static String of(ByteString name) {
    return FileName.printable(name.toByteArray());
  }

  public static String of(String name) {
    return of(ByteString.of(name));
  }
}
