package io.distfs.server.access;

import io.distfs.rules.query.ReachCache;
import io.distfs.rules.query.ScopedReader;
import io.distfs.rules.query.SessionScope;
import io.distfs.rules.query.StateFacts;
import io.distfs.rules.row.MetaStore;
import io.distfs.server.metadata.MetadataState;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.id.SessionId;
import io.distfs.shared.key.Scope;
import io.distfs.shared.key.ScopedKey;
import io.distfs.shared.message.Answer;
import io.distfs.shared.message.AwaitLease;
import io.distfs.shared.message.AwaitLock;
import io.distfs.shared.message.Command;
import io.distfs.shared.message.KeepAlive;
import io.distfs.shared.message.Mutation;
import io.distfs.shared.message.Need;
import io.distfs.shared.message.OrphanPage;
import io.distfs.shared.message.Outcome;
import io.distfs.shared.message.Query;
import io.distfs.shared.transport.Request;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Confines the metadata requests of scoped keys on the leader. Each is checked before it can touch
 * a lease or a lock, since a mere conflict can end the stale session of another tenant. Requests of
 * other keys pass unchanged. Thread-safe; never waits.
 */
public final class ScopeChecks {
  private final MetadataState state;
  private final Tickets tickets;
  private final Denials denials = new Denials();
  private final ReachCache cache = new ReachCache();

  public ScopeChecks(MetadataState state) {
    this.state = state;
    this.tickets = new Tickets(state);
  }

  public Tickets tickets() {
    return tickets;
  }

  public Denials denials() {
    return denials;
  }

  /** EPERM, with the reason, for a query that the key's scope never permits. */
  public void requirePossible(Request request, Query query) {
    ScopedKey key = request.scoped();
    String refusal = key == null ? null : Need.of(query).refusal(key.scope());
    if (refusal != null) {
      throw denials.deny(request, Errno.EPERM, refusal);
    }
  }

  /** The response to a query, checked on the snapshot that gives it. */
  public Answer answer(
      Request request, Query query, MetaStore.Snapshot snapshot, Function<Query, Answer> unscoped) {
    ScopedKey key = request.scoped();
    if (key == null) {
      return unscoped.apply(query);
    }
    return tickets.attach(
        key,
        new ScopedReader(snapshot, key, cache)
            .answer(query, unscoped, () -> denials.count(request.kind())));
  }

  /**
   * What goes into the log for a command: its mutation, or refusals in place of that or its parts.
   *
   * @throws FsException EACCES for the opening of a session by a client that is wrong about its
   *     scope
   */
  public Mutation admit(Request request, Command command, Mutation mutation) {
    ScopedKey key = request.scoped();
    if (mutation instanceof Mutation.OpenSession open) {
      requireScope(request, open.scope());
      return new Mutation.OpenSession(open.nonce(), open.client());
    }
    if (key == null) {
      return mutation;
    }
    try (MetaStore.Snapshot snapshot = state.snapshot()) {
      SessionScope rule = new SessionScope(snapshot, key.scope(), command.session(), cache);
      if (mutation instanceof Mutation.Redo redo) {
        return admit(request, redo, rule);
      }
      if (!(mutation instanceof Mutation.Together all)) {
        return admit(request, mutation, rule, false);
      }
      List<Mutation.Together.Part> parts = new ArrayList<>(all.parts());
      parts.replaceAll(
          part ->
              new Mutation.Together.Part(
                  part.time(), admit(request, part.mutation(), rule, all.flush())));
      return new Mutation.Together(parts, all.flush(), all.over());
    }
  }

  /** A refused step ends the command, so the later ones must recall no lease either. */
  private Mutation admit(Request request, Mutation.Redo redo, SessionScope rule) {
    List<Mutation.Redo.Step> steps = new ArrayList<>();
    for (Mutation.Redo.Step step : redo.steps()) {
      Errno errno = rule.check(Need.of(step));
      if (errno != Errno.OK) {
        denials.count(request.kind());
        steps.add(
            new Mutation.Redo.Step(
                step.time(), Mutation.Denied.of(errno, step.mutation()), List.of()));
        break;
      }
      steps.add(step);
    }
    return new Mutation.Redo(steps);
  }

  /**
   * Only the state machine knows the state that a flush meets, and a wrong refusal would lose data.
   * So it alone checks a flush, of which the lease table sees just the new inodes. It also filters
   * the lists, of which the table sees nothing.
   */
  private Mutation admit(Request request, Mutation mutation, SessionScope rule, boolean isFlush) {
    if (mutation instanceof Mutation.NoteReads
        || mutation instanceof Mutation.Claim
        || mutation instanceof Mutation.ReportHeld) {
      return mutation;
    }
    Need need = Need.of(mutation);
    Errno errno = isFlush ? (rule.mayCreate(need) ? Errno.OK : Errno.EINVAL) : rule.check(need);
    if (errno == Errno.OK) {
      return mutation;
    }
    denials.count(request.kind());
    return Mutation.Denied.of(errno, mutation);
  }

  private void requireScope(Request request, @Nullable Scope expected) {
    ScopedKey key = request.scoped();
    if (Objects.equals(expected, key == null ? null : key.scope())) {
      return;
    }
    if (expected == null) { // not counted: this is how a client learns that it has a scope
      throw new FsException(
          Errno.EACCES,
          "this machine's key is scoped, which needs a client of version 0.4.0 or later, and a new mount");
    }
    String reason;
    if (request.key() == null) {
      reason = "a scoped key cannot use a server on its own machine, where no key counts";
    } else {
      reason = "this machine's key has been given another scope; unmount, and mount again";
    }
    throw denials.deny(request, Errno.EACCES, reason);
  }

  /** The outcome as the sender gets it. */
  public UnaryOperator<Outcome> response(Request request, Mutation logged) {
    ScopedKey key = request.scoped();
    return key != null && logged instanceof Mutation.GrantBlocks
        ? outcome -> tickets.attach(key, outcome)
        : UnaryOperator.identity();
  }

  /** The same wait, without the inodes that the key does not reach. */
  public AwaitLease narrow(Request request, AwaitLease wait) {
    return request.scoped() == null
        ? wait
        : new AwaitLease(wait.session(), retain(request, wait.wanted(), AwaitLease.Wanted::inode));
  }

  /** Whether the key reaches the inode of a lock that it waits for. */
  public boolean permits(Request request, AwaitLock wait) {
    return !retain(request, List.of(wait), AwaitLock::inode).isEmpty();
  }

  private <T> List<T> retain(Request request, List<T> all, Function<T, InodeId> inode) {
    ScopedKey key = request.scoped();
    if (key == null) {
      return all;
    }
    try (MetaStore.Snapshot snapshot = state.snapshot()) {
      ScopedReader reader = new ScopedReader(snapshot, key, cache);
      return all.stream().filter(one -> reader.reaches(inode.apply(one))).toList();
    }
  }

  /** The same reply to a keep-alive, without the orphans of other trees. */
  public KeepAlive.Reply narrow(
      Request request, SessionId session, KeepAlive.Reply reply, MetaStore.Snapshot snapshot) {
    ScopedKey key = request.scoped();
    OrphanPage page = reply.orphans();
    if (key == null || page == null) {
      return reply;
    }
    List<OrphanPage.Run> runs =
        OrphanPage.runsOf(new ScopedReader(snapshot, key, cache).retain(page.inodes()));
    OrphanPage kept;
    if (new StateFacts(snapshot).hasUnreportedLinks(session)) {
      kept = null; // only a committed report releases them
    } else if (runs.size() > OrphanPage.RUNS_MAX || page.upTo() > reply.orphanSequence()) {
      // Gaps have split the runs into too many, or the page is newer than this snapshot and may
      // pass a removed link. The client queries the orphans instead.
      kept = new OrphanPage(page.after(), page.after(), page.reported(), List.of());
    } else {
      kept = new OrphanPage(page.after(), page.upTo(), page.reported(), runs);
    }
    return new KeepAlive.Reply(
        reply.orphanSequence(),
        reply.clusterEpoch(),
        reply.sessionMillis(),
        reply.sessions(),
        kept);
  }
}
