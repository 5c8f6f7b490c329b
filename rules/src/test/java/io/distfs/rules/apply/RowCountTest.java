package io.distfs.rules.apply;

import static org.assertj.core.api.Assertions.assertThat;

import io.distfs.rules.apply.HostileTree.Shape;
import io.distfs.rules.query.NamespaceReader;
import io.distfs.rules.query.ReachCache;
import io.distfs.rules.query.ScopedReader;
import io.distfs.rules.query.Space;
import io.distfs.rules.row.Level;
import io.distfs.rules.row.MetaReader;
import io.distfs.rules.row.MetaStore;
import io.distfs.shared.error.Errno;
import io.distfs.shared.fs.ByteString;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.id.SnapshotIds;
import io.distfs.shared.key.ScopedKey;
import io.distfs.shared.message.Answer;
import io.distfs.shared.message.Command;
import io.distfs.shared.message.Footprint;
import io.distfs.shared.message.Mutation;
import io.distfs.shared.message.MutationKind;
import io.distfs.shared.message.Need;
import io.distfs.shared.message.Outcome;
import io.distfs.shared.message.Query;
import io.distfs.shared.message.Result;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Counts the rows that each kind of request reads and writes on a {@link HostileTree} at two sizes,
 * with cold caches, and compares the growth with what {@link MutationCosts} and {@link QueryCosts}
 * state. One slow request holds up all others, and counts show that without a clock.
 */
class RowCountTest {
  private static final int SMALL = 50;
  private static final int LARGE = 10 * SMALL;

  /** Half of {@link HostileTree#BATCH}, so that a pass for each entry of a list fails. */
  private static final int ROWS_PER_UNIT_MAX = HostileTree.BATCH / 2;

  private static final Space SPACE = new Space(1L << 40, 1L << 40);

  @Test
  void everyKindStatesItsGrowth() {
    HostileTree tree = new HostileTree(Shape.LINKS, 2);
    Set<Class<?>> stated = new HashSet<>();
    for (StatedCost cost : costs(tree, tree.senders.getFirst())) {
      stated.add(kind(cost.request()).getClass());
    }

    assertThat(
            Stream.of(Mutation.class, Query.class)
                .flatMap(RowCountTest::kinds)
                .filter(kind -> !stated.contains(kind)))
        .as("the kinds that MutationCosts and QueryCosts lack")
        .isEmpty();
  }

  /** A mutation that only wraps a sealed type has the kinds of that type. */
  private static Stream<Class<?>> kinds(Class<?> type) {
    if (type.isSealed()) {
      return Stream.of(type.getPermittedSubclasses()).flatMap(RowCountTest::kinds);
    }
    var fields = type.getRecordComponents();
    return fields.length == 1 && fields[0].getType().isSealed()
        ? kinds(fields[0].getType())
        : Stream.of(type);
  }

  private static Object kind(Object request) {
    return switch (request) {
      case Mutation.Access(var change) -> change;
      case Mutation.Delegation(var change) -> change;
      case Mutation.Heal(var change) -> change;
      case Mutation.Members(var change) -> change;
      case Mutation.Storage(var change) -> change;
      case Mutation.Trash(var change) -> change;
      default -> request;
    };
  }

  @ParameterizedTest
  @EnumSource
  void noRequestGrowsFasterThanStated(Shape shape) {
    HostileTree small = new HostileTree(shape, SMALL);
    HostileTree large = new HostileTree(shape, LARGE);
    List<String> faults = new ArrayList<>();
    for (int index = 0; index < small.senders.size(); index++) {
      HostileTree.Sender sender = large.senders.get(index);
      List<StatedCost> before = costs(small, small.senders.get(index));
      List<StatedCost> after = costs(large, sender);
      for (int at = 0; at < after.size(); at++) {
        StatedCost cost = after.get(at);
        String name = cost.name() + (sender.key() == null ? "" : ", scoped");
        Count few = count(small, small.senders.get(index), before.get(at).request());
        Count many = count(large, sender, cost.request());
        long allowed = cost.linearIn().contains(shape) ? ROWS_PER_UNIT_MAX * (LARGE - SMALL) : 0;
        if (many.rows - few.rows > allowed) {
          faults.add("%s: %d rows, then %d".formatted(name, few.rows, many.rows));
        }
        if (cost.errno() != null && many.errno != cost.errno()) {
          faults.add(name + ": " + many.errno);
        }
      }
    }

    assertThat(String.join("\n", faults)).isEmpty();
  }

  @Test
  void aWalkDownASnapshotIsLinearInTheDepth() {
    assertThat(rowsOfWalk(LARGE)).isLessThanOrEqualTo(11 * rowsOfWalk(SMALL));
  }

  @Test
  void aDiffOfARemovedChainIsLinearInTheDepth() {
    assertThat(rowsOfDiff(10 * LARGE)).isLessThanOrEqualTo(11 * rowsOfDiff(LARGE));
  }

  private static long rowsOfDiff(int depth) {
    Scenario fs = new Scenario(Level.HIGHEST);
    fs.ok(new Mutation.GrantInodes(depth));
    List<InodeId> chain = new ArrayList<>(List.of(InodeId.ROOT));
    while (chain.size() <= depth) {
      chain.add(fs.mkdir(chain.getLast(), "d"));
    }
    Mutation take = new Mutation.TakeSnapshot(InodeId.ROOT, null);
    InodeId older = SnapshotIds.of(Scenario.granted(fs.ok(take)), InodeId.ROOT);
    chain.subList(0, depth).reversed().forEach(parent -> fs.ok(fs.rmdir(parent, "d")));
    InodeId newer = SnapshotIds.of(Scenario.granted(fs.ok(take)), InodeId.ROOT);
    RowCounter counter = new RowCounter();
    ByteString position = ByteString.EMPTY;
    do {
      Query page = new Query.ChangedDirectories(older, newer, position);
      position =
          ((Answer.Changed) answer(counter.reading(fs.store()), null, new ReachCache(), page))
              .position();
    } while (position.length() > 0);
    return counter.rows();
  }

  /** With the queries of a restore, from a scoped key. */
  private static long rowsOfWalk(int depth) {
    HostileTree tree = new HostileTree(Shape.DEPTH, depth);
    RowCounter counter = new RowCounter();
    MetaReader rows = counter.reading(tree.fs.store());
    ScopedKey key = tree.senders.getLast().key();
    ReachCache cache = new ReachCache();
    InodeId at = SnapshotIds.of(tree.older, tree.home);
    for (int level = 0; level < depth; level++) {
      assertThat(answer(rows, key, cache, new Query.GetSettings(at)))
          .isInstanceOf(Answer.Settings.class);
      Answer listing = answer(rows, key, cache, new Query.ReadDirectory(at, 0, 1, true));
      at = ((Answer.Listing) listing).entries().getFirst().inode();
    }
    return counter.rows();
  }

  /** Those that the sender may send. */
  private static List<StatedCost> costs(HostileTree tree, HostileTree.Sender sender) {
    ScopedKey key = sender.key();
    return Stream.concat(
            new MutationCosts(tree, sender).all().stream(), QueryCosts.all(tree).stream())
        .filter(cost -> key == null || need(cost.request()).refusal(key.scope()) == null)
        .toList();
  }

  private static Need need(Object request) {
    return request instanceof Query query ? Need.of(query) : Need.of((Mutation) request);
  }

  private record Count(long rows, Errno errno) {}

  private static Count count(HostileTree tree, HostileTree.Sender sender, Object request) {
    RowCounter counter = new RowCounter();
    MetaStore store = tree.fs.store();
    Errno errno;
    if (request instanceof Query query) {
      Answer answer = answer(counter.reading(store), sender.key(), new ReachCache(), query);
      errno = answer instanceof Answer.Refused refused ? refused.errno() : Errno.OK;
    } else {
      Namespace namespace = new Namespace(counter.writing(store), counter::reading);
      List<Command> entry = List.of(command(sender, (Mutation) request));
      errno = errno(namespace.apply(namespace.appliedIndex() + 1, tree.fs.now(), entry).getFirst());
    }
    return new Count(counter.rows(), errno);
  }

  private static Command command(HostileTree.Sender sender, Mutation mutation) {
    return Footprint.of(mutation).kind().sender() == MutationKind.Sender.LEADER
        ? Command.system(mutation)
        : new Command(sender.session(), sender.sequence(), sender.sequence(), mutation);
  }

  private static Errno errno(Outcome outcome) {
    return outcome.result() instanceof Result.Parts(List<Outcome> parts)
        ? parts.stream()
            .map(Outcome::errno)
            .filter(one -> one != Errno.OK)
            .findFirst()
            .orElse(Errno.OK)
        : outcome.errno();
  }

  private static Answer answer(
      MetaReader rows, @Nullable ScopedKey key, ReachCache cache, Query query) {
    Function<Query, Answer> unscoped = one -> new NamespaceReader(rows, cache).answer(one, SPACE);
    return key == null
        ? unscoped.apply(query)
        : new ScopedReader(rows, key, cache).answer(query, unscoped, () -> {});
  }
}
