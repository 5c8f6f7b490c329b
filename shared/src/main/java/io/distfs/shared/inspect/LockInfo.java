package io.distfs.shared.inspect;

import io.distfs.shared.fs.FileLock;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** One granted or awaited lock, or a delegation. Immutable. */
public record LockInfo(FileLocks file, Holder holder, FileLock lock, boolean waiting) {
  /** A delegation blocks other sessions as an exclusive lock of the whole file does. */
  static LockInfo delegation(FileLocks file, Holder holder) {
    var whole =
        new FileLock(FileLock.Kind.RECORD, FileLock.Mode.EXCLUSIVE, 0, Long.MAX_VALUE, 0, 0);
    return new LockInfo(file, holder, whole, false);
  }

  /** Whether only the holder knows which locks the file has, if any. */
  public boolean isDelegation() {
    return !waiting && file.delegate() != null;
  }

  public String kind() {
    if (isDelegation()) {
      return "delegation";
    }
    return lock.kind() == FileLock.Kind.FLOCK ? "flock" : "posix";
  }

  public String mode() {
    return lock.mode() == FileLock.Mode.EXCLUSIVE ? "write" : "read";
  }

  /** The byte range, as in /proc/locks. */
  public String range() {
    return lock.start() + "-" + (lock.end() == Long.MAX_VALUE ? "EOF" : Long.toString(lock.end()));
  }

  /** An element of {@code distfs locks --json}. */
  public Map<String, @Nullable Object> json() {
    Map<String, @Nullable Object> json = new LinkedHashMap<>();
    json.put("path", file.label());
    json.put("inode", file.inode().value());
    json.putAll(holder.json());
    json.put("pid", lock.pid());
    json.put("kind", kind());
    json.put("mode", mode());
    json.put("start", lock.start());
    json.put("end", lock.end());
    json.put("waiting", waiting);
    return json;
  }
}
