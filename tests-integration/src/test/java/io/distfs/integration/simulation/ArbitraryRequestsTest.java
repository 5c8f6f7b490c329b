package io.distfs.integration.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.distfs.shared.error.Errno;
import io.distfs.shared.key.UserMapping;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A short, seeded form of {@link RequestFuzzer}. */
@InSimulatedTime
class ArbitraryRequestsTest {
  private static final int INPUTS = 1000;

  private final long carrier = Thread.currentThread().threadId();

  @TempDir private Path directory;

  @Test
  void commands(SimulatedNetwork network) {
    damageExamples(network, ArbitraryRequests.Family.COMMANDS);
  }

  @Test
  void queries(SimulatedNetwork network) {
    damageExamples(network, ArbitraryRequests.Family.QUERIES);
  }

  @Test
  void blocks(SimulatedNetwork network) {
    damageExamples(network, ArbitraryRequests.Family.BLOCKS);
  }

  @Test
  void sessions(SimulatedNetwork network) {
    damageExamples(network, ArbitraryRequests.Family.SESSIONS);
  }

  private void damageExamples(SimulatedNetwork network, ArbitraryRequests.Family family) {
    var requests = new ArbitraryRequests(network, directory, family, UserMapping.none(), carrier);
    List<byte[]> examples = family.examples();
    RandomGenerator random = new SplittableRandom(1);
    Set<Errno> responses = EnumSet.noneOf(Errno.class);
    // Most requests about sessions are long polls.
    for (int i = 0; i < (family == ArbitraryRequests.Family.SESSIONS ? INPUTS / 10 : INPUTS); i++) {
      byte[] input = examples.get(random.nextInt(examples.size())).clone();
      input[1] = (byte) random.nextInt();
      for (int left = random.nextInt(3); left > 0; left--) {
        input[random.nextInt(input.length)] = (byte) random.nextInt();
      }
      responses.add(requests.send(input));
    }
    requests.verify();
    assertThat(responses).contains(Errno.OK, Errno.EBADMSG);
  }
}
