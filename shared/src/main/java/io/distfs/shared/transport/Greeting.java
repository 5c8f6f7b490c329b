package io.distfs.shared.transport;

import io.distfs.shared.id.ServerId;
import io.distfs.shared.message.Introduction;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/**
 * Who answers at an address.
 *
 * @param introduction what it says of itself; null from servers that know of no introductions
 * @param protocolVersion the highest {@link ProtocolVersion} that it offers
 */
public record Greeting(
    Identity identity, @Nullable Introduction introduction, int protocolVersion) {
  /** The {@link Introduction#incarnation} of the responder; empty unless it is that server. */
  public OptionalLong incarnationOf(ServerId server) {
    return server.equals(identity.server())
        ? OptionalLong.of(introduction == null ? 0 : introduction.incarnation())
        : OptionalLong.empty();
  }
}
