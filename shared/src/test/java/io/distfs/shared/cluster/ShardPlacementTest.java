package io.distfs.shared.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.distfs.shared.fs.StorageClass;
import io.distfs.shared.fs.Timestamp;
import io.distfs.shared.id.ClusterId;
import io.distfs.shared.id.ServerId;
import java.util.List;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** No failure domain holds more shards than a code can lose. */
class ShardPlacementTest {
  /** One letter for the domain of each server; a dot for none. */
  @ParameterizedTest
  @CsvSource({
    "......,4,2,......",
    ".....,4,2,.....",
    "aaaaaa,4,2,aaaaaa",
    "aaabbb,4,2,abab",
    "aaabbcc,4,2,abcabc",
    "aabbcc,2,1,abc",
    "aaa..,3,1,a.."
  })
  void domainsTakeShardsInTurn(String domains, int data, int parity, String chosen) {
    List<ServerInfo> servers =
        IntStream.rangeClosed(1, domains.length())
            .mapToObj(
                id ->
                    new ServerInfo(
                        new ServerId(id),
                        new UUID(7, id),
                        new HostPort("127.0.0.1", 7000 + id),
                        100,
                        domains.substring(id - 1, id).replace(".", "")))
            .toList();
    var placement =
        new ShardPlacement(
            new ClusterMap(new ClusterId(new UUID(1, 2)), 1, Timestamp.EPOCH, 3, servers),
            new StorageClass.Coded(data, parity));
    List<ServerId> all = servers.stream().map(ServerInfo::id).toList();
    assertThat(
            placement.choose(all).stream()
                .map(id -> domains.substring(id.value() - 1, id.value()))
                .collect(Collectors.joining()))
        .isEqualTo(chosen);
    assertThat(placement.fits(all)).isEqualTo(chosen.length() == data + parity);
  }
}
