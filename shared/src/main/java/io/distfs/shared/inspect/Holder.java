package io.distfs.shared.inspect;

import io.distfs.shared.fs.ByteString;
import io.distfs.shared.id.SessionId;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A session that holds or wants a lock or a lease. Immutable.
 *
 * @param name as its client chose it: {@code HOST:MOUNTPOINT} for a mount
 */
public record Holder(SessionId session, ByteString name) {
  /** Printable; the whole name if the client is no mount. */
  public String host() {
    return Printable.of(name).split(":(?=/)", 2)[0];
  }

  /** Printable; empty if the client is no mount. */
  public String mountPoint() {
    String[] parts = Printable.of(name).split(":(?=/)", 2);
    return parts.length == 2 ? parts[1] : "";
  }

  /** A new JSON object, to which the caller may add. */
  public Map<String, @Nullable Object> json() {
    Map<String, @Nullable Object> json = new LinkedHashMap<>();
    json.put("session", session.value());
    json.put("host", host());
    json.put("mountPoint", mountPoint());
    return json;
  }

  @Override
  public String toString() {
    return Printable.of(name) + " (session " + session.value() + ")";
  }
}
