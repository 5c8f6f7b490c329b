package io.distfs.server.membership;

import static org.assertj.core.api.Assertions.assertThat;

import io.distfs.rules.row.Level;
import io.distfs.shared.id.ClusterId;
import io.distfs.shared.id.ServerId;
import io.distfs.shared.message.Introduction;
import io.distfs.shared.message.Introduction.Log;
import io.distfs.shared.transport.Greeting;
import io.distfs.shared.transport.Identity;
import io.distfs.shared.transport.ProtocolVersion;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class BeginningTest {
  private static final Identity SERVER =
      Identity.server(new ClusterId(new UUID(1, 1)), new ServerId(2));
  private static final Optional<Greeting> SILENT = Optional.empty();
  private static final Optional<Greeting> OLD_PROGRAM =
      Optional.of(new Greeting(SERVER, null, ProtocolVersion.LOWEST));

  private static Optional<Greeting> with(Log log) {
    return with(log, Level.HIGHEST);
  }

  private static Optional<Greeting> with(Log log, int level) {
    return Optional.of(
        new Greeting(
            SERVER,
            new Introduction(log, new UUID(2, 2), level, "", false),
            ProtocolVersion.HIGHEST));
  }

  @Test
  void clusterBeginsWhenEachHasHeardFromAllThatNobodyHasALog() {
    assertThat(Beginning.next(false, List.of(with(Log.NONE), SILENT))).isEqualTo(Beginning.WAIT);
    assertThat(Beginning.next(false, List.of(with(Log.NONE), with(Log.NONE))))
        .isEqualTo(Beginning.AGREE);
    assertThat(Beginning.next(true, List.of(with(Log.NONE), with(Log.NONE_ANYWHERE))))
        .isEqualTo(Beginning.WAIT);
    assertThat(Beginning.next(true, List.of(with(Log.NONE_ANYWHERE), with(Log.NONE_ANYWHERE))))
        .isEqualTo(Beginning.VOTE);
  }

  @Test
  void whoWasCountedOnBeginsAlsoWhenTheOthersHaveBegun() {
    assertThat(Beginning.next(true, List.of(with(Log.BEGUN), SILENT))).isEqualTo(Beginning.VOTE);
  }

  @Test
  void emptyFolderInAnOldClusterIsALostDisk() {
    assertThat(Beginning.next(false, List.of(with(Log.BEGUN), SILENT)))
        .isEqualTo(Beginning.REPLACE);
    assertThat(Beginning.next(false, List.of(with(Log.NONE), with(Log.BEGUN))))
        .isEqualTo(Beginning.REPLACE);
  }

  @Test
  void emptyFolderNeverVotesInAClusterOfTheFirstLevel() {
    assertThat(Beginning.next(false, List.of(with(Log.BEGUN, Level.FIRST), SILENT)))
        .isEqualTo(Beginning.REPLACE);
    assertThat(Beginning.next(false, List.of(OLD_PROGRAM, OLD_PROGRAM))).isEqualTo(Beginning.WAIT);
  }

  /** Servers that start, look and crash in any order; what is in a folder stays. */
  @Test
  void newClusterAlwaysBeginsWholeAndNobodyIsTakenForLost() {
    for (int seed = 0; seed < 2_000; seed++) {
      Random random = new Random(seed);
      Log[] folders = new Log[3 + random.nextInt(3)];
      Arrays.fill(folders, Log.NONE);
      boolean[] running = new boolean[folders.length];
      for (int step = 0; step < 400; step++) {
        boolean late = step > 100; // from then on all run
        int server = random.nextInt(folders.length);
        if (!running[server] || (!late && random.nextInt(8) == 0)) {
          running[server] = !running[server];
        } else if (folders[server] != Log.BEGUN) {
          List<Optional<Greeting>> others = new ArrayList<>();
          for (int other = 0; other < folders.length; other++) {
            if (other != server) {
              others.add(running[other] ? with(folders[other]) : SILENT);
            }
          }
          Beginning next = Beginning.next(folders[server] == Log.NONE_ANYWHERE, others);
          assertThat(next).as("seed %d, step %d", seed, step).isNotEqualTo(Beginning.REPLACE);
          folders[server] =
              switch (next) {
                case AGREE -> Log.NONE_ANYWHERE;
                case VOTE -> Log.BEGUN;
                case WAIT, REPLACE -> folders[server];
              };
        }
      }
      assertThat(folders).as("seed %d", seed).containsOnly(Log.BEGUN);
    }
  }
}
