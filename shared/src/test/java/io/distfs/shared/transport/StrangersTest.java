package io.distfs.shared.transport;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.junit.jupiter.api.Test;

class StrangersTest {
  private final InetAddress server = address(1, 1);
  private final Strangers strangers = new Strangers(() -> Set.of(server));

  private static InetAddress address(int network, int host) {
    try {
      return InetAddress.getByAddress(new byte[] {10, 0, (byte) network, (byte) host});
    } catch (UnknownHostException e) {
      throw new IllegalStateException(e);
    }
  }

  private List<Strangers.Place> fill(InetAddress from) {
    List<Strangers.Place> places = new ArrayList<>();
    for (int i = 0; i < Strangers.FROM_ONE_MAX; i++) {
      places.add(Objects.requireNonNull(strangers.enter(from), "place " + i));
    }
    assertThat(strangers.enter(from)).isNull();
    return places;
  }

  @Test
  void onePlaceLeftLetsOneMoreInHoweverOftenItIsLeft() {
    InetAddress from = address(2, 1);
    Strangers.Place place = fill(from).getFirst();
    place.leave();
    place.leave();
    assertThat(strangers.enter(from)).isNotNull();
    assertThat(strangers.enter(from)).isNull();
  }

  @Test
  void strangersFromEverywhereLeaveTheServersTheirPlaces() {
    List<Strangers.Place> taken = new ArrayList<>();
    for (int host = 1; host <= Strangers.MAX / Strangers.FROM_ONE_MAX; host++) {
      taken.addAll(fill(address(2, host)));
    }
    assertThat(strangers.enter(address(3, 1))).isNull();
    List<Strangers.Place> ofServer = fill(server);
    ofServer.forEach(Strangers.Place::leave);
    assertThat(strangers.enter(address(3, 1))).isNull();
    taken.forEach(Strangers.Place::leave);
    assertThat(strangers.enter(address(3, 1))).isNotNull();
  }

  @Test
  void strangersFromEverywhereDoNotKeepOutAMachineThatHasProvedItsKeyLately() {
    InetAddress longAgo = address(3, 1);
    InetAddress mount = address(3, 2);
    prove(longAgo);
    prove(mount);
    for (int other = 1; other < Strangers.FAMILIAR_MAX; other++) {
      prove(address(10 + other / 256, other % 256));
    }
    for (int host = 1; host <= Strangers.MAX / Strangers.FROM_ONE_MAX; host++) {
      fill(address(2, host));
    }
    assertThat(strangers.enter(mount)).isNotNull();
    assertThat(strangers.enter(longAgo)).isNull();
  }

  @Test
  void clientsThatShareAProvenAddressConnectAtOnceAndKeepNoOtherAddressOut() {
    InetAddress shared = address(3, 1);
    InetAddress mount = address(3, 2);
    prove(shared);
    prove(mount);
    List<Strangers.Place> places = new ArrayList<>();
    for (int i = 0; i < Strangers.FROM_ONE_MAX + Strangers.MAX; i++) {
      places.add(Objects.requireNonNull(strangers.enter(shared), "place " + i));
    }
    assertThat(strangers.enter(shared)).isNull();
    fill(mount);
    places.getLast().leave();
    assertThat(strangers.enter(shared)).isNotNull();
  }

  private void prove(InetAddress from) {
    Objects.requireNonNull(strangers.enter(from)).leaveAsKnown();
  }
}
