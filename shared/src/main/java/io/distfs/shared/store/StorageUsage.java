package io.distfs.shared.store;

import io.distfs.shared.fs.StorageClass;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** How much data is stored otherwise than in replicated blocks. Immutable. */
public record StorageUsage(long inlineBytes, List<OfClass> classes, List<StoreStatus> stores) {
  /** Where there is no leader, or one from before storage classes. */
  public static final StorageUsage UNKNOWN = new StorageUsage(-1, List.of(), List.of());

  public StorageUsage {
    classes = List.copyOf(classes);
    stores = List.copyOf(stores);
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

  /** The totals of a class; zero if it has no data. */
  public OfClass of(StorageClass wanted) {
    return classes.stream()
        .filter(each -> each.name.equals(wanted.toString()))
        .findAny()
        .orElse(new OfClass(wanted.toString(), 0, 0, 0));
  }

  /** Whether a leader has reported it. */
  public boolean isKnown() {
    return inlineBytes >= 0;
  }
}
