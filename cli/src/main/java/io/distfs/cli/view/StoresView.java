package io.distfs.cli.view;

import io.distfs.shared.fs.StorageClass;
import io.distfs.shared.inspect.Printable;
import io.distfs.shared.store.StorageUsage;
import io.distfs.shared.store.StoreStatus;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/** {@code distfs stores}. Immutable. */
public record StoresView(StorageUsage usage) {
  /** For people. */
  public String text() {
    if (usage.stores().isEmpty()) {
      return "No stores. 'distfs stores add' adds one.\n";
    }
    TextTable table =
        new TextTable("NAME", "ENDPOINT", "BUCKET", "PREFIX", "STATE", "OBJECTS", "SIZE");
    StringBuilder causes = new StringBuilder();
    for (StoreStatus store : usage.stores()) {
      table.row(
          store.name(),
          store.endpoint(),
          store.bucket(),
          store.prefix(),
          state(store),
          Long.toString(data(store).blocks()),
          Units.bytes(data(store).rawBytes()));
      causes.append(
          store.detail().isEmpty()
              ? ""
              : store.name() + ": " + Printable.of(store.detail()) + "\n");
    }
    return table.render() + causes;
  }

  /** For {@code --json}. */
  public List<Map<String, Object>> json() {
    return usage.stores().stream().map(this::json).toList();
  }

  private Map<String, Object> json(StoreStatus store) {
    Map<String, Object> json = new LinkedHashMap<>();
    json.put("name", store.name());
    json.put("endpoint", store.endpoint());
    json.put("bucket", store.bucket());
    json.put("prefix", store.prefix());
    json.put("state", state(store));
    json.put("objects", data(store).blocks());
    json.put("bytes", data(store).rawBytes());
    return json;
  }

  private StorageUsage.OfClass data(StoreStatus store) {
    return usage.of(new StorageClass.InStore(store.name()));
  }

  private static String state(StoreStatus store) {
    return store.isBehind() ? "behind" : store.state().name().toLowerCase(Locale.ROOT);
  }
}
