package io.distfs.cli.view;

import io.distfs.shared.health.ServerNames;
import io.distfs.shared.id.ServerId;
import io.distfs.shared.message.WaitingServer;

/** A server that is to come into the cluster, as the operator sees it. Stateless. */
final class WaitingView {
  private WaitingView() {}

  /** One line. */
  static String text(WaitingServer waiting, ServerNames names) {
    ServerId replaces = waiting.replaces();
    return names.of(waiting.server(), waiting.address())
        + (replaces == null || replaces.equals(waiting.server())
            ? ""
            : ", in place of server " + replaces + ",")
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
}
