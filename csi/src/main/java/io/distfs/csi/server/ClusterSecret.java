package io.distfs.csi.server;

import io.distfs.shared.json.JsonText;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** One version of the Secret through which pods find their cluster. Not thread-safe. */
final class ClusterSecret {
  /** The cluster's ID. While it is recorded, no pod creates a filesystem. */
  static final String CLUSTER = "cluster";

  /** The addresses, as for {@code --servers}. */
  static final String SERVERS = "servers";

  static final String CLIENT_KEY = "key.p12";
  static final String SERVER_KEYS = "key-servers.json";
  static final String TOKEN = "server-token";

  /** Before a pod's name: its server's ID, which an emptied pod of that name replaces. */
  static final String MEMBER_PREFIX = "member.";

  /** Before a pod's ordinal, while no cluster is recorded: that pod has no data. */
  static final String EMPTY_PREFIX = "empty.";

  private final Map<String, Object> object;

  /** In base64. */
  private final Map<String, String> data = new TreeMap<>();

  ClusterSecret(Map<String, Object> object) {
    this.object = object;
    if (object.get("data") instanceof Map<?, ?> entries) {
      entries.forEach((key, value) -> data.put(String.valueOf(key), String.valueOf(value)));
    }
  }

  /** Empty if there is no such key. */
  String text(String key) {
    return new String(
            Base64.getDecoder().decode(data.getOrDefault(key, "")), StandardCharsets.UTF_8)
        .strip();
  }

  boolean has(String key) {
    return !data.getOrDefault(key, "").isEmpty();
  }

  void put(String key, String value) {
    put(key, value.getBytes(StandardCharsets.UTF_8));
  }

  void put(String key, byte[] value) {
    data.put(key, Base64.getEncoder().encodeToString(value));
  }

  void copy(String key, ClusterSecret from) {
    data.put(key, from.data.getOrDefault(key, ""));
  }

  void recordCluster(String id) {
    put(CLUSTER, id);
    data.keySet().removeIf(key -> key.startsWith(EMPTY_PREFIX));
  }

  void retainMembers(List<String> ids) {
    data.keySet().removeIf(key -> key.startsWith(MEMBER_PREFIX) && !ids.contains(text(key)));
  }

  boolean isChanged() {
    return !data.equals(object.getOrDefault("data", Map.of()));
  }

  /** The whole object, with the version that was read. */
  String json() {
    Map<String, Object> changed = new LinkedHashMap<>(object);
    changed.put("data", data);
    return JsonText.of(changed);
  }
}
