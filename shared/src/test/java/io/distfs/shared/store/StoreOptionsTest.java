package io.distfs.shared.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.net.InetSocketAddress;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class StoreOptionsTest {
  @ParameterizedTest
  @ValueSource(strings = {"proxy", "10.0.0.1", "[::1]", "squid.1st-namespace"})
  void proxyIsAHostAndAPort(String host) {
    var address = InetSocketAddress.createUnresolved(host, 3128);
    assertThat(withProxy("http://" + host + ":3128").proxyAddress()).contains(address);
    assertThat(withProxy("http://" + host + ":3128/").proxyAddress()).contains(address);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "proxy:3128",
        "proxy",
        "http://proxy",
        "http://:3128",
        "https://proxy:3128",
        "http://proxy:0",
        "http://squid_proxy:3128",
        "http://$PROXY:3128",
        "http://proxy:65536",
        "http://a:HUSH@proxy:3128",
        "http://proxy:3128/HUSH",
        "http://a b:3128"
      })
  void otherProxyIsRefusedWithoutQuotingIt(String proxy) {
    assertThatThrownBy(withProxy(proxy)::validate)
        .hasMessageContaining("write http://HOST:PORT")
        .hasMessageNotContaining("HUSH");
  }

  private static StoreOptions withProxy(String proxy) {
    return new StoreOptions(false, proxy, 0, 0, "");
  }
}
