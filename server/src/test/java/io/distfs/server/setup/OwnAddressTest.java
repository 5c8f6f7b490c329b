package io.distfs.server.setup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distfs.shared.cluster.HostPort;
import java.net.InetAddress;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class OwnAddressTest {
  private static final String ROUTES =
      """
      Iface\tDestination\tGateway \tFlags
      docker0\t000011AC\t00000000\t0001
      eth1\t00000000\t0100000A\t0003
      """;

  @Test
  void onlyAddressIsTakenAndOfSeveralTheOneOnTheWayToEverywhere() {
    assertThat(OwnAddress.defaultDevice(ROUTES)).isEqualTo("eth1");
    assertThat(OwnAddress.choose(List.of(at("eth0", "10.0.0.11"), at("eth0", "fd00::1")), null))
        .isEqualTo("10.0.0.11");
    assertThat(
            OwnAddress.choose(
                List.of(at("docker0", "172.17.0.1"), at("eth1", "10.0.0.11")), "eth1"))
        .isEqualTo("10.0.0.11");
    assertThat(OwnAddress.choose(List.of(at("eth0", "fd00::1")), null)).startsWith("fd00:");
  }

  @Test
  void whoHasToChooseIsToldFromWhat() {
    assertThatThrownBy(
            () -> OwnAddress.choose(List.of(at("a", "10.0.0.1"), at("b", "10.1.0.1")), null))
        .hasMessageContainingAll("10.0.0.1, 10.1.0.1", "--address");
    assertThatThrownBy(() -> OwnAddress.choose(List.of(), null))
        .hasMessageContainingAll("no address but loopback", "--address");
  }

  private static OwnAddress.Candidate at(String device, String address) {
    return new OwnAddress.Candidate(device, InetAddress.ofLiteral(address));
  }

  @Test
  void ipv6AddressHasNoZoneUnlessItIsLinkLocal() {
    assertThat(OwnAddress.choose(List.of(at("eth0", "fd00::11%2")), null)).isEqualTo("fd00::11");
    assertThat(OwnAddress.withoutZone(HostPort.parse("[fd00::11%eth0]")).host())
        .isEqualTo("fd00::11");
    assertThat(OwnAddress.withoutZone(HostPort.parse("[fe80::11%eth0]")).host())
        .isEqualTo("fe80::11%eth0");
  }

  @Test
  void ipv6TablesGiveTheDefaultRouteAndTheTemporaryAddresses() {
    assertThat(OwnAddress.defaultIpv6Device("fd00 40 0 eth0\n0000 00 0   lo\n0000 00 0 eth1\n"))
        .isEqualTo("eth1");
    assertThat(OwnAddress.shortLived("fd01 02 40 00 80 eth0\nfd02 02 40 00 01 eth0\n"))
        .containsExactly("fd02");
  }

  @Test
  void interfaceThatListenNamesIsAnnounced(@TempDir Path data) {
    HostPort listen = new HostPort("10.77.0.11", 7411);
    assertThat(OwnAddress.detect(data, listen)).isEqualTo(listen);
  }
}
