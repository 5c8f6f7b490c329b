package io.distfs.client.lock;

import static org.assertj.core.api.Assertions.assertThat;

import io.distfs.client.fake.FakeCluster;
import io.distfs.client.journal.StateJournal;
import io.distfs.rules.apply.Genesis;
import io.distfs.rules.apply.Namespace;
import io.distfs.rules.check.Verifier;
import io.distfs.rules.query.StateFacts;
import io.distfs.rules.row.DelegationRow;
import io.distfs.rules.row.InMemoryMetaStore;
import io.distfs.rules.row.Level;
import io.distfs.shared.error.Errno;
import io.distfs.shared.fs.ByteString;
import io.distfs.shared.fs.FileLock;
import io.distfs.shared.fs.Timestamp;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.id.SessionId;
import io.distfs.shared.message.Command;
import io.distfs.shared.message.DelegationChange;
import io.distfs.shared.message.HeldLock;
import io.distfs.shared.message.Mutation;
import io.distfs.shared.message.Outcome;
import io.distfs.shared.message.Result;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.UUID;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Three mounts lock one inode, with the real state machine and the real {@link FileDelegation}.
 * Messages are lost, repeated and reordered; leaders change; mounts sleep until they are stale, and
 * are evicted. The lease model supplies the one assumption: a mount's leases expire before its
 * session becomes stale or is ended.
 */
final class DelegationModel {
  private static final InodeId INODE = InodeId.ROOT;
  private static final int STEPS = 3000;

  enum Bug {
    NONE,
    DECIDES_WITHOUT_LEASES,
    HIDES_LOST_LOCKS,
    RETURNS_NO_LOCKS,
    ABANDONS_WHEN_IDLE
  }

  private final Random random;
  private final Bug bug;
  private final InMemoryMetaStore store = new InMemoryMetaStore();
  private final Namespace namespace;
  private final List<Mount> mounts = new ArrayList<>();
  private final List<Runnable> network = new ArrayList<>();
  private long nowNanos;
  private long lastId;

  DelegationModel(long seed, Bug bug) {
    this.random = new Random(seed);
    this.bug = bug;
    Genesis.format(store, new FakeCluster(1).map(), Level.HIGHEST);
    this.namespace = new Namespace(store);
  }

  void run() {
    for (int i = 0; i < 3; i++) {
      mounts.add(new Mount());
    }
    for (int step = 0; step < STEPS; step++) {
      disturb(mounts.get(random.nextInt(mounts.size())));
      step();
    }
    mounts.forEach(mount -> mount.asleep = false);
    for (int step = 0; mounts.stream().anyMatch(mount -> mount.call != null); step++) {
      assertThat(step).as("every call returns").isLessThan(STEPS);
      step();
    }
    assertThat(Verifier.problems(store)).isEmpty();
  }

  private void disturb(Mount mount) {
    switch (random.nextInt(100)) {
      case 0 -> network.clear(); // a new leader knows only the replicated state
      case 1, 2 -> mount.asleep = !mount.asleep;
      case 3, 4, 5, 6 -> {
        if (mount.asleep) {
          mount.leased = false;
          system(
              random.nextInt(30) == 0
                  ? new Mutation.ExpireSession(mount.session)
                  : new Mutation.MarkStale(mount.session, 0));
        }
      }
      case 7 -> mount.change(mount.file.beginReturn());
      default -> mount.beginCall(); // a partitioned mount's programs keep running
    }
  }

  private void step() {
    nowNanos += 30_000_000L;
    mounts.replaceAll(mount -> mount.ended ? new Mount() : mount);
    mounts.get(random.nextInt(mounts.size())).step();
    for (int i = random.nextInt(4); i > 0 && !network.isEmpty(); i--) {
      Runnable message = network.remove(random.nextInt(network.size()));
      if (random.nextInt(10) > 0) {
        message.run();
      }
    }
  }

  private Outcome system(Mutation mutation) {
    return apply(Command.system(mutation));
  }

  private Outcome apply(Command command) {
    return namespace
        .apply(namespace.appliedIndex() + 1, Timestamp.EPOCH, List.of(command))
        .getFirst();
  }

  /** Both at once: the state machine alone must keep an active session's delegation. */
  private void demandDelegation() {
    DelegationRow row = DelegationRow.of(store, INODE);
    for (Mount holder : mounts) {
      if (row != null && holder.session.equals(row.session())) {
        holder.deliver(holder::recalled);
        system(new Mutation.Delegation(new DelegationChange.Revoke(INODE)));
      }
    }
  }

  private record Pending(Command command, Consumer<Outcome> then) {}

  private final class Mount {
    final SessionId session;
    final FileDelegation file;
    final ArrayDeque<Pending> pipeline = new ArrayDeque<>();
    long sequence;
    boolean leased;
    boolean asleep;
    boolean ended;

    /** The lock that its program relies on. */
    @Nullable FileLock held;

    @Nullable FileLock call;

    /** Another mount was granted a lock that conflicts with {@link #held}. */
    boolean overtaken;

    Mount() {
      Outcome opened = system(new Mutation.OpenSession(new UUID(0, ++lastId), ByteString.EMPTY));
      session = ((Result.SessionOpened) opened.result()).session();
      file = new FileDelegation(session, INODE, nowNanos, StateJournal.NONE);
    }

    void deliver(Runnable message) {
      network.add(
          () -> {
            if (!asleep && !ended) {
              message.run();
            }
          });
    }

    void beginCall() {
      if (call == null && random.nextInt(asleep ? 100 : 4) == 0) {
        var mode = random.nextBoolean() ? FileLock.Mode.SHARED : FileLock.Mode.EXCLUSIVE;
        call =
            held != null ? held.unlocked() : new FileLock(FileLock.Kind.RECORD, mode, 0, 9, 1, 1);
        change(file.request(() -> ++lastId, leased && pipeline.isEmpty(), nowNanos));
        held = null;
      }
    }

    void step() {
      Pending first = pipeline.peek();
      if (first == null && call != null) {
        route(call);
      } else if (first != null && !asleep) {
        network.add(() -> arrived(first));
      }
      if (!asleep && !leased) {
        keepAlive();
      }
    }

    void route(FileLock request) {
      Outcome local = file.decide(request, leased || bug == Bug.DECIDES_WITHOUT_LEASES);
      if (local != null) {
        assertThat(DelegationRow.of(store, INODE))
            .as("decides only as the delegate")
            .extracting(DelegationRow::session)
            .isEqualTo(session);
        returned(request, local);
      } else if (file.isDelegated()) {
        change(file.beginReturn());
      } else {
        submit(
            new Mutation.SetLock(INODE, request),
            outcome -> {
              file.decided(request, outcome);
              returned(request, outcome);
            });
      }
    }

    void returned(FileLock request, Outcome outcome) {
      call = null;
      if (outcome.errno() != Errno.OK) {
        assertThat(outcome.result()).as("only a lock denies").isInstanceOf(Result.LockDenied.class);
      } else if (request.mode() != FileLock.Mode.UNLOCK) {
        held = request;
        for (Mount other : mounts) {
          if (other.held != null
              && new StateFacts(store).hasSession(session)
              && new HeldLock(other.session, other.held).conflictsWith(session, request)) {
            assertThat(other.leased).as("mutual exclusion").isFalse();
            other.overtaken = true;
          }
        }
      }
    }

    void change(@Nullable DelegationChange change) {
      if (change != null) {
        DelegationChange sent =
            bug == Bug.RETURNS_NO_LOCKS && change instanceof DelegationChange.Return back
                ? new DelegationChange.Return(INODE, back.id(), List.of())
                : change;
        submit(
            new Mutation.Delegation(sent),
            outcome -> file.completed(change, outcome.errno() == Errno.OK, nowNanos));
      }
    }

    void submit(Mutation mutation, Consumer<Outcome> then) {
      sequence++;
      pipeline.add(new Pending(new Command(session, sequence, sequence, mutation), then));
    }

    void arrived(Pending pending) {
      Outcome outcome = apply(pending.command);
      if (outcome.result() instanceof Result.OutOfOrder) {
        demandDelegation();
      } else if (!(outcome.result() instanceof Result.SessionGone)) {
        assertThat(overtaken && new StateFacts(store).takesLeases(session))
            .as("commits after losing a lock")
            .isFalse();
        deliver(
            () -> {
              if (pipeline.remove(pending)) {
                pending.then.accept(outcome);
              }
            });
      }
    }

    void keepAlive() {
      Errno errno = system(new Mutation.TakeLeases(session)).errno();
      ended |= errno == Errno.ESTALE;
      leased = errno == Errno.OK;
      assertThat(leased && overtaken).as("resumes after losing a lock").isFalse();
      DelegationRow.revoked(store, session).forEach(row -> deliver(() -> revoked(row.id())));
    }

    void recalled() {
      file.backOff(nowNanos);
      change(file.beginReturn());
    }

    void revoked(long id) {
      boolean hadLocks =
          (file.revoked(id) && bug != Bug.HIDES_LOST_LOCKS) || bug == Bug.ABANDONS_WHEN_IDLE;
      boolean unlocking = call != null && call.mode() == FileLock.Mode.UNLOCK;
      assertThat(hadLocks && held == null && !unlocking)
          .as("a released lock counts as lost")
          .isFalse();
      ended = hadLocks;
      var surrender = new DelegationChange.Surrender(INODE, id, session, hadLocks);
      network.add(() -> system(new Mutation.Delegation(surrender)));
    }
  }
}
