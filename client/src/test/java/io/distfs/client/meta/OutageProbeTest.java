package io.distfs.client.meta;

import static org.assertj.core.api.Assertions.assertThat;

import io.distfs.client.call.RpcServerCalls;
import io.distfs.client.call.ServerCalls;
import io.distfs.client.fake.FakeClock;
import io.distfs.shared.cluster.HostPort;
import io.distfs.shared.transport.Identity;
import io.distfs.shared.transport.NettyRpcClient;
import io.distfs.shared.transport.ServerTrust;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The probe of a call in an outage, over the real transport. */
class OutageProbeTest {
  private static final Duration DEADLINE = Duration.ofSeconds(1);
  private static final int REFUSALS_FOR_LONGEST_BACKOFF = 5;
  private static final int ACCEPT_MILLIS_MAX = 10_000;

  @Test
  void reachesAServerThatRefusedAMomentAgo() throws IOException {
    InetAddress loopback = InetAddress.getLoopbackAddress();
    int port;
    try (ServerSocket unused = new ServerSocket(0, 1, loopback)) {
      port = unused.getLocalPort();
    }
    List<HostPort> servers = List.of(new HostPort(loopback.getHostAddress(), port));
    FakeClock clock = new FakeClock();
    try (ServerCalls calls =
        new RpcServerCalls(new NettyRpcClient(Identity.client(), ServerTrust.own()))) {
      LeaderFinder finder = new LeaderFinder(calls, servers, new Outage(clock, DEADLINE));
      for (int i = 0; i < REFUSALS_FOR_LONGEST_BACKOFF; i++) {
        calls.resetBackoff();
        finder.refresh();
      }
      clock.advance(DEADLINE);

      try (ServerSocket returned = new ServerSocket(port, 1, loopback)) {
        returned.setSoTimeout(ACCEPT_MILLIS_MAX);
        assertThat(finder.isHopeful()).as("the socket responds to nothing").isFalse();
        try (Socket probe = returned.accept()) {
          assertThat(probe.isConnected()).isTrue();
        }
      }
    }
  }
}
