package io.distfs.shared.inspect;

import io.distfs.shared.fs.Credentials;
import io.distfs.shared.key.Right;
import io.distfs.shared.key.Scope;
import io.distfs.shared.key.UserMapping;
import io.distfs.shared.message.ScopeInfo;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** A scope in the tables and the JSON of keys, tokens and mounts. Stateless. */
public final class ScopeText {
  private ScopeText() {}

  /** The column SCOPE. */
  public static String cell(@Nullable ScopeInfo info) {
    if (info == null) {
      return "-";
    }
    List<String> words = info.scope().words();
    String tree = info.path() == null ? "removed" : Printable.of(info.path());
    return words.isEmpty() ? tree : tree + " (" + String.join(", ", words) + ")";
  }

  /** The field {@code scope}. */
  public static @Nullable Map<String, @Nullable Object> json(@Nullable ScopeInfo info) {
    if (info == null) {
      return null;
    }
    Scope scope = info.scope();
    Map<String, @Nullable Object> json = new LinkedHashMap<>();
    json.put("path", info.path() == null ? null : Printable.of(info.path()));
    json.put("inode", scope.root().value());
    json.put("allow", scope.rights().stream().map(Right::word).toList());
    json.put("squashRoot", scope.mapping() instanceof UserMapping.SquashRoot);
    json.put(
        "user", scope.mapping() instanceof UserMapping.User(Credentials user) ? json(user) : null);
    return json;
  }

  private static Map<String, Object> json(Credentials user) {
    Map<String, Object> json = new LinkedHashMap<>();
    json.put("uid", Integer.toUnsignedLong(user.uid()));
    json.put("gid", Integer.toUnsignedLong(user.gid()));
    json.put("groups", user.groups().stream().map(Integer::toUnsignedLong).toList());
    return json;
  }
}
