package io.distfs.integration.simulation;

import io.distfs.rules.query.AccessReader;
import io.distfs.server.metadata.LogEntries;
import io.distfs.shared.fs.ByteString;
import io.distfs.shared.fs.Timestamp;
import io.distfs.shared.key.KeyId;
import io.distfs.shared.key.Scope;
import io.distfs.shared.key.Token;
import io.distfs.shared.message.AccessChange;
import io.distfs.shared.message.Mutation;
import io.distfs.shared.message.Outcome;
import io.distfs.shared.message.Result;
import io.distfs.shared.runtime.Scheduler;
import java.time.Instant;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;

/** Registers keys by the commands that a token leads to. Simulated servers issue no tokens. */
final class SimulatedKeys {
  private static final long TOKEN_SECONDS = 3600;

  private SimulatedKeys() {}

  /** From now on, the host's connections have a key with this scope. Needs a leader that stays. */
  static void enrol(Cluster cluster, Host host, Scope scope) {
    ByteString secret = Token.sha256(ByteString.of(host.name));
    KeyId key = new KeyId(secret);
    var token = new AccessChange.MakeToken(secret, Token.Role.MOUNT, TOKEN_SECONDS, 1);
    int number = commit(cluster, new AccessChange.MakeScopedToken(token, scope, secret));
    int _ = commit(cluster, new AccessChange.Enroll(number, secret, key, host.name));
    host.key = key;
    host.holder =
        Objects.requireNonNull(new AccessReader(cluster.witness.rows()).key(key)).holder();
  }

  private static int commit(Cluster cluster, AccessChange change) {
    CompletableFuture<Outcome> committed = new CompletableFuture<>();
    Mutation mutation = new Mutation.Access(change);
    cluster.witness.onEntry(
        (commands, outcomes) -> {
          if (commands.getFirst().mutation().equals(mutation)) {
            committed.complete(outcomes.getFirst());
          }
        });
    Object _ =
        Cluster.await(cluster.log::leader, "a leader")
            .propose(LogEntries.of(now(), mutation))
            .join();
    return (int) ((Result.Granted) committed.join().result()).first();
  }

  static Timestamp now() {
    Instant now = Scheduler.current().now();
    return new Timestamp(now.getEpochSecond(), now.getNano());
  }
}
