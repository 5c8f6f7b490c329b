package io.distfs.shared.fs;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** How much data is stored otherwise than in replicated blocks. Immutable. */
public record StorageUsage(long inlineBytes, List<OfClass> classes) {
  /** Where there is no leader, or one from before storage classes. */
  public static final StorageUsage UNKNOWN = new StorageUsage(-1, List.of());

  public StorageUsage {
    classes = List.copyOf(classes);
  }

  /**
   * The data in one storage class.
   *
   * @param rawBytes with parity or encryption
   */
  public record OfClass(String name, long blocks, long bytes, long rawBytes) {
    /** An element of {@code classes} in {@code distfs status --json}. */
    public Map<String, Object> json() {
      Map<String, Object> json = new LinkedHashMap<>();
      json.put("class", name);
      json.put("blocks", blocks);
      json.put("bytes", bytes);
      json.put("rawBytes", rawBytes);
      return json;
    }
  }

  /** Whether a leader has reported it. */
  public boolean isKnown() {
    return inlineBytes >= 0;
  }
}
