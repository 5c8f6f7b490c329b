package io.distfs.server.security;

import static org.assertj.core.api.Assertions.assertThat;

import io.distfs.shared.cluster.ClusterMap;
import io.distfs.shared.cluster.HostPort;
import io.distfs.shared.cluster.ServerInfo;
import io.distfs.shared.fs.ByteString;
import io.distfs.shared.fs.Timestamp;
import io.distfs.shared.id.ClusterId;
import io.distfs.shared.id.ServerId;
import io.distfs.shared.key.KeyId;
import io.distfs.shared.key.Token;
import io.distfs.shared.message.KeyedServer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** Where servers find each other, on one machine and on several. */
class WhereaboutsTest {
  private static final KeyId KEY = new KeyId(Token.sha256(ByteString.of("a key")));

  private static ServerInfo server(int id, int port) {
    HostPort here = new HostPort("127.0.0.1", port);
    return new ServerInfo(new ServerId(id), new UUID(0, id), here, 100, "");
  }

  private static KeyedServer keyed(int id, String address) {
    return new KeyedServer(new ServerId(id), HostPort.parse(address), KEY);
  }

  private static Map<ServerId, String> from(
      int self, List<ServerInfo> servers, List<KeyedServer> keyed, Map<ServerId, String> machines) {
    ClusterMap map =
        new ClusterMap(new ClusterId(new UUID(1, 1)), 1, new Timestamp(0, 0), 1, servers);
    Map<ServerId, String> texts = new HashMap<>();
    Whereabouts.addresses(new ServerId(self), map, keyed, machines)
        .forEach((id, address) -> texts.put(id, address.toString()));
    return texts;
  }

  private static Map<ServerId, String> places(String... addresses) {
    Map<ServerId, String> places = new HashMap<>();
    for (int i = 0; i < addresses.length; i++) {
      places.put(new ServerId(i + 1), addresses[i]);
    }
    return places;
  }

  @Test
  void serversOfOneMachineStayOnLoopback() {
    List<ServerInfo> servers = List.of(server(1, 7401), server(2, 7402));
    assertThat(from(1, servers, List.of(), Map.of()))
        .isEqualTo(places("127.0.0.1:7401", "127.0.0.1:7402"));
    assertThat(from(2, servers, List.of(keyed(1, "10.0.0.11:7401")), Map.of()))
        .as("one of them is open to others")
        .isEqualTo(places("127.0.0.1:7401", "127.0.0.1:7402"));
    Map<ServerId, String> machines = Map.of(new ServerId(1), "a", new ServerId(2), "a");
    assertThat(
            from(
                1,
                servers,
                List.of(keyed(1, "10.0.0.11:7401"), keyed(2, "10.0.0.11:7402")),
                machines))
        .as("both are")
        .isEqualTo(places("127.0.0.1:7401", "127.0.0.1:7402"));
  }

  @Test
  void serversOfOtherMachinesAreWhereTheirKeysSay() {
    List<ServerInfo> servers = List.of(server(1, 7400), server(2, 7400), server(3, 7401));
    List<KeyedServer> keyed =
        List.of(keyed(1, "a:7400"), keyed(2, "b:7400"), keyed(3, "a:7401"), keyed(4, "d:7400"));
    Map<ServerId, String> machines =
        Map.of(
            new ServerId(1), "a", new ServerId(2), "b", new ServerId(3), "a", new ServerId(4), "d");
    assertThat(from(1, servers, keyed, machines))
        .isEqualTo(places("127.0.0.1:7400", "b:7400", "127.0.0.1:7401", "d:7400"));
    assertThat(from(2, servers, keyed, machines))
        .isEqualTo(places("a:7400", "127.0.0.1:7400", "a:7401", "d:7400"));
    assertThat(from(4, servers, keyed, machines))
        .as("one that waits to come into the map")
        .isEqualTo(places("a:7400", "b:7400", "a:7401", "d:7400"));
  }

  /** Two containers of one machine, whose ports are forwarded. */
  @Test
  void machinesBehindOneAddressAreToldApartByTheirNames() {
    List<ServerInfo> servers = List.of(server(1, 7401), server(2, 7402));
    List<KeyedServer> keyed = List.of(keyed(1, "host:7401"), keyed(2, "host:7402"));
    Map<ServerId, String> machines = Map.of(new ServerId(1), "one", new ServerId(2), "two");
    assertThat(from(1, servers, keyed, machines)).isEqualTo(places("127.0.0.1:7401", "host:7402"));
  }

  @Test
  void removedKeyNeverLeadsToTheOwnMachine() {
    List<ServerInfo> servers = List.of(server(1, 7400), server(2, 7400), server(3, 7400));
    List<KeyedServer> keyed = List.of(keyed(1, "a:7400"), keyed(2, "b:7400"));
    assertThat(from(1, servers, keyed, Map.of())).isEqualTo(places("127.0.0.1:7400", "b:7400"));
    assertThat(from(3, servers, keyed, Map.of()))
        .isEqualTo(places("a:7400", "b:7400", "127.0.0.1:7400"));
  }
}
