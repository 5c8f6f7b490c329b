package io.distfs.client.call;

import static org.assertj.core.api.Assertions.assertThat;

import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.fs.ByteRange;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.message.Answer;
import io.distfs.shared.message.Query;
import io.distfs.shared.setting.EffectiveSettings;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;

class QueryNegotiationTest {
  private static final Answer ROOM = new Answer.Room(1, 1);

  private final List<Query> sent = new ArrayList<>();

  private QueryNegotiation leaderThatRefuses(Predicate<Query> refused, Errno errno) {
    return new QueryNegotiation(
        query -> {
          sent.add(query);
          if (refused.test(query)) {
            throw new FsException(errno, "refused");
          }
          return ROOM;
        });
  }

  @Test
  void olderLeaderMeansDefaults() {
    Query room = new Query.RoomFor(InodeId.ROOT, List.of(new ByteRange(0, 1)));
    QueryNegotiation old = leaderThatRefuses(query -> !query.equals(room), Errno.EBADMSG);

    assertThat(old.ask(room)).isEqualTo(ROOM);
    assertThat(old.ask(new Query.GetSavings())).isEqualTo(Answer.Savings.NONE);
    assertThat(old.ask(new Query.GetSettings(InodeId.ROOT)))
        .isEqualTo(new Answer.Settings(EffectiveSettings.DEFAULTS));
  }

  @Test
  void onlyTheFirstCompressedFileCostsASecondQuery() {
    Query.GetFileMap map = new Query.GetFileMap(InodeId.ROOT, 0, 1);
    QueryNegotiation leader =
        new QueryNegotiation(
            query -> {
              sent.add(query);
              if (!query.equals(map.includingCompressed())) {
                throw new FsException(
                    query.equals(map) ? Errno.EOPNOTSUPP : Errno.EBADMSG, "as version 0.2.0");
              }
              return ROOM;
            });
    Answer _ = leader.ask(map);
    Answer _ = leader.ask(map);

    assertThat(sent)
        .containsExactly(
            map.includingLocations(), map, map.includingCompressed(), map.includingCompressed());
  }
}
