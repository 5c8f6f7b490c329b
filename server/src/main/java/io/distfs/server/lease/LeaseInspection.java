package io.distfs.server.lease;

import io.distfs.rules.query.StateFacts;
import io.distfs.rules.row.MetaStore;
import io.distfs.server.metadata.MetadataContext;
import io.distfs.server.metadata.MetadataState;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.id.SessionId;
import io.distfs.shared.message.AwaitedMount;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The leases as administrators see them; empty unless this server leads. Thread-safe. */
public final class LeaseInspection {
  private final MetadataState state;
  private final LongSupplier nanoClock;
  private final Leases leases;
  private final Predicate<SessionId> isStale;

  LeaseInspection(MetadataContext context, Leases leases, Predicate<SessionId> isStale) {
    this.state = context.state();
    this.nanoClock = context.nanoClock();
    this.leases = leases;
    this.isStale = isStale;
  }

  public long leaseCount() {
    return leases.getOr(0L, term -> term.table.holders.total().leases);
  }

  /** Recalls in this term, except those of evicted leases. */
  public long recallCount() {
    return leases.getOr(0L, term -> term.budget.recallCount());
  }

  /** The sessions with any lease on an inode. */
  public List<SessionId> holdersOf(InodeId inode) {
    Set<SessionId> found = new TreeSet<>();
    leases.run(
        term -> {
          term.table.holders.forEach(inode, holder -> found.add(holder.session));
          Stream.ofNullable(term.table.writers.other(SessionId.SYSTEM, inode)).forEach(found::add);
        });
    return List.copyOf(found);
  }

  /** See {@link GrantPolicy#isChangedInTurn}. */
  public boolean isChangedInTurn(InodeId inode) {
    return leases.test(term -> term.policy.isChangedInTurn(inode, nanoClock.getAsLong()));
  }

  /** The late session whose lease a request of this one has just waited for, or null. */
  public @Nullable SessionId blockerOf(SessionId waiter) {
    return leases.with(term -> term.contention.blockerOf(waiter));
  }

  /** The late sessions that may block others, each with its delay in nanoseconds. */
  public Map<SessionId, Long> late() {
    return leases.getOr(Map.of(), term -> term.late(nanoClock.getAsLong()));
  }

  /** The mounts that are {@link #late} and not yet stale. */
  List<AwaitedMount> awaited() {
    Map<SessionId, Long> late = late();
    return describe(late.keySet().stream().filter(isStale.negate()).toList(), late);
  }

  /** The first {@link AwaitedMount#COUNT_MAX} of these sessions, the stale ones last. */
  List<AwaitedMount> describe(Collection<SessionId> sessions, Map<SessionId, Long> lateNanos) {
    if (sessions.isEmpty()) {
      return List.of();
    }
    try (MetaStore.Snapshot snapshot = state.snapshot()) {
      StateFacts facts = new StateFacts(snapshot);
      return sessions.stream()
          .sorted(Comparator.comparing(isStale::test).thenComparing(Comparator.naturalOrder()))
          .flatMap(session -> Stream.ofNullable(facts.session(session)))
          .limit(AwaitedMount.COUNT_MAX)
          .map(
              one ->
                  new AwaitedMount(
                      one.session(),
                      one.client(),
                      TimeUnit.NANOSECONDS.toMillis(lateNanos.getOrDefault(one.session(), 0L))))
          .toList();
    }
  }
}
