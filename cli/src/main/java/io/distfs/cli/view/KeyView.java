package io.distfs.cli.view;

import io.distfs.shared.inspect.ScopeText;
import io.distfs.shared.key.KeyHolder;
import io.distfs.shared.message.KnownKey;
import io.distfs.shared.message.ScopeInfo;
import java.time.ZoneId;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The keys the cluster knows. Immutable.
 *
 * @param keys in order of their numbers
 * @param scopes of the keys that have one, by number
 * @param zone in which people read times
 */
public record KeyView(List<KnownKey> keys, Map<Integer, ScopeInfo> scopes, ZoneId zone) {
  private static final int KEY_LETTERS = 16;

  public KeyView {
    keys = List.copyOf(keys);
    scopes = Map.copyOf(scopes);
  }

  /** For people. */
  public String text() {
    if (keys.isEmpty()) {
      return "No keys are registered: the cluster is reachable only from this machine.\n";
    }
    TextTable table = new TextTable("KEY", "OF", "MACHINE", "SINCE", "SHA-256", "SCOPE");
    for (KnownKey key : keys) {
      table.row(
          String.valueOf(key.number()),
          holder(key),
          key.machine(),
          Units.time(key.since().seconds(), zone),
          key.key().toString().substring(0, KEY_LETTERS),
          ScopeText.cell(scopes.get(key.number())));
    }
    return table.render();
  }

  private static String holder(KnownKey key) {
    return switch (key.holder()) {
      case null -> "removed";
      case KeyHolder.Server server -> "server " + server.id();
      case KeyHolder.Mount mount -> mount.readOnly() ? "read-only mount" : "mount";
    };
  }

  /** For programs. */
  public List<Map<String, @Nullable Object>> json() {
    return keys.stream().map(this::json).toList();
  }

  private Map<String, @Nullable Object> json(KnownKey key) {
    Map<String, @Nullable Object> json = new LinkedHashMap<>();
    json.put("number", key.number());
    json.put(
        "role",
        switch (key.holder()) {
          case null -> "removed";
          case KeyHolder.Server _ -> "server";
          case KeyHolder.Mount _ -> "mount";
        });
    json.put(
        "server", key.holder() instanceof KeyHolder.Server server ? server.id().value() : null);
    json.put("address", key.address() == null ? null : key.address().toString());
    json.put("machine", key.machine());
    json.put("sinceSeconds", key.since().seconds());
    json.put("sha256", key.key().toString());
    json.put("readOnly", key.holder() != null && key.holder().readOnly());
    json.put("scope", ScopeText.json(scopes.get(key.number())));
    return json;
  }
}
