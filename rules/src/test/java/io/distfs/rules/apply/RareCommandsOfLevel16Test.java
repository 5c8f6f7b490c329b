package io.distfs.rules.apply;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.distfs.rules.query.AccessReader;
import io.distfs.rules.query.StateFacts;
import io.distfs.rules.row.Level;
import io.distfs.shared.error.Errno;
import io.distfs.shared.fs.ByteString;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.id.SessionId;
import io.distfs.shared.key.KeyHolder;
import io.distfs.shared.key.KeyId;
import io.distfs.shared.key.Scope;
import io.distfs.shared.key.Token;
import io.distfs.shared.message.AccessChange;
import io.distfs.shared.message.Mutation;
import io.distfs.shared.message.Outcome;
import org.junit.jupiter.api.Test;

/** As {@link RareCommandsTest}, for level 16. */
final class RareCommandsOfLevel16Test {
  private final Scenario scenario = new Scenario();

  RareCommandsOfLevel16Test() {
    commit(new Mutation.RaiseLevel(Level.SCALE));
  }

  private Outcome commit(Mutation mutation) {
    Outcome outcome = scenario.system(mutation);
    assertThat(outcome.errno()).as("%s", mutation).isEqualTo(Errno.OK);
    return outcome;
  }

  @Test
  void keyGetsTheScopeOfItsToken() {
    commit(new Mutation.IndexLinks());
    Scope scope = Scope.of(scenario.mkdir(InodeId.ROOT, "home"));
    ByteString secret = Token.sha256(ByteString.of("secret"));
    var token = new AccessChange.MakeToken(secret, Token.Role.MOUNT, 3600, 1);
    Outcome made =
        commit(new Mutation.Access(new AccessChange.MakeScopedToken(token, scope, secret)));
    int number = (int) Scenario.granted(made.result());
    KeyId key = new KeyId(secret);

    commit(new Mutation.Access(new AccessChange.Enroll(number, secret, key, "client")));

    assertThat(requireNonNull(new AccessReader(scenario.store()).key(key)).holder())
        .extracting(holder -> requireNonNull(((KeyHolder.Mount) holder).scoped()).scope())
        .isEqualTo(scope);
    assertThat(scenario.problems()).isEmpty();
  }

  @Test
  void leasesStayExpiredUntilTheSessionTakesNewOnes() {
    SessionId session = scenario.session();
    commit(new Mutation.TakeLeases(session));

    commit(new Mutation.ExpireLeases(session));
    assertThat(new StateFacts(scenario.store()).hasExpiredLeases(session)).isTrue();

    commit(new Mutation.TakeLeases(session));
    assertThat(new StateFacts(scenario.store()).hasExpiredLeases(session)).isFalse();
    assertThat(scenario.problems()).isEmpty();
  }
}
