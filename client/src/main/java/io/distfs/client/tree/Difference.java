package io.distfs.client.tree;

import io.distfs.shared.fs.FileName;
import java.io.ByteArrayOutputStream;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** One path as two snapshots have it. Immutable. */
public final class Difference {
  final @Nullable Node before;
  final @Nullable Node after;
  final @Nullable Difference parent;
  private final @Nullable FileName name;

  /** Parent and name are null at the top. */
  Difference(
      @Nullable Difference parent,
      @Nullable FileName name,
      @Nullable Node before,
      @Nullable Node after) {
    this.parent = parent;
    this.name = name;
    this.before = before;
    this.after = after;
  }

  /** {@code +} added, {@code -} removed, {@code M} another inode or version. */
  public String sign() {
    if (before == null) {
      return "+";
    }
    return after == null ? "-" : "M";
  }

  /** Whether it is a directory; if its type changed, in the second snapshot. */
  public boolean isDirectory() {
    return Objects.requireNonNull(after != null ? after : before).isDirectory();
  }

  /** Relative to the top, which is {@code .}; without a trailing slash. */
  public byte[] path() {
    ArrayDeque<byte[]> names = new ArrayDeque<>();
    for (Difference at = this; at != null && at.name != null; at = at.parent) {
      names.push(at.name.bytes());
    }
    ByteArrayOutputStream path = new ByteArrayOutputStream();
    path.writeBytes(names.isEmpty() ? new byte[] {'.'} : names.pop());
    for (byte[] next : names) {
      path.write('/');
      path.writeBytes(next);
    }
    return path.toByteArray();
  }

  /** The change that undoes this one. */
  Difference reversed() {
    return new Difference(parent, name, after, before);
  }

  FileName name() {
    return Objects.requireNonNull(name);
  }

  boolean isChanged() {
    return before == null || !before.isSame(after);
  }

  boolean isDirectoryInBoth() {
    return before != null && after != null && before.isDirectory() && after.isDirectory();
  }

  /** The name as it is printed, so that whole paths come out sorted. */
  byte[] sortKey() {
    byte[] key = Arrays.copyOf(name().bytes(), name().length() + 1);
    key[key.length - 1] = isDirectory() ? (byte) '/' : 0;
    return key;
  }
}
