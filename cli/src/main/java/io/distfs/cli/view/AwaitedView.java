package io.distfs.cli.view;

import io.distfs.shared.inspect.Printable;
import io.distfs.shared.message.AwaitedMount;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** A mount that others may have to wait for, as the operator sees it. Stateless. */
final class AwaitedView {
  private AwaitedView() {}

  /** One line, whatever its mount point is called. */
  static String text(AwaitedMount mount) {
    return "mount "
        + Printable.of(mount.name())
        + " (session "
        + mount.session()
        + ") unresponsive for "
        + Units.age(mount.lateMillis())
        + "; conflicting operations block until its leases or session expire";
  }

  static Map<String, @Nullable Object> json(AwaitedMount mount) {
    Map<String, @Nullable Object> json = new LinkedHashMap<>();
    json.put("session", mount.session().value());
    json.put("mount", name(mount));
    json.put("lateMillis", mount.lateMillis());
    return json;
  }

  static String name(AwaitedMount mount) {
    return new String(mount.name().toByteArray(), StandardCharsets.UTF_8);
  }
}
