package io.distfs.cli.view;

import io.distfs.shared.id.ServerId;
import io.distfs.shared.message.WaitingServer;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** A server that is to come into the cluster, as the operator sees it. Stateless. */
final class WaitingView {
  private WaitingView() {}

  /** One line. */
  static String text(WaitingServer waiting) {
    ServerId replaces = waiting.replaces();
    return "server "
        + waiting.server()
        + " at "
        + waiting.address()
        + (replaces == null ? "" : ", in place of server " + replaces + ",")
        + " waits for "
        + waiting.reason().words()
        + remedy(waiting);
  }

  private static String remedy(WaitingServer waiting) {
    return switch (waiting.reason()) {
      case THIRD_SERVER -> "; 'distfs servers pair' forms a two-server cluster";
      case START ->
          waiting.server().equals(waiting.replaces())
              ? "" // it may have what no other has
              : "; 'distfs servers remove " + waiting.server() + "' cancels the join";
      case METADATA -> "";
    };
  }

  static Map<String, @Nullable Object> json(WaitingServer waiting) {
    Map<String, @Nullable Object> json = new LinkedHashMap<>();
    ServerId replaces = waiting.replaces();
    json.put("id", waiting.server().value());
    json.put("address", waiting.address().toString());
    json.put("role", "joining");
    json.put("alive", waiting.reason() != WaitingServer.Reason.START);
    json.put("replaces", replaces == null ? null : replaces.value());
    json.put("waitsFor", waiting.reason().name().toLowerCase(Locale.ROOT).replace('_', '-'));
    return json;
  }
}
