package io.distfs.rules.apply;

import static org.assertj.core.api.Assertions.assertThat;

import io.distfs.rules.inode.Effect;
import io.distfs.rules.inode.Prediction;
import io.distfs.rules.reference.RandomCommands;
import io.distfs.rules.reference.ReferenceModel;
import io.distfs.rules.row.InMemoryMetaStore;
import io.distfs.rules.row.Level;
import io.distfs.rules.row.Records;
import io.distfs.rules.row.SessionState;
import io.distfs.shared.error.Errno;
import io.distfs.shared.fs.AccessListNames;
import io.distfs.shared.fs.Attributes;
import io.distfs.shared.fs.ByteString;
import io.distfs.shared.fs.FileType;
import io.distfs.shared.fs.Timestamp;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.message.Command;
import io.distfs.shared.message.Footprint;
import io.distfs.shared.message.Mutation;
import io.distfs.shared.message.Outcome;
import io.distfs.shared.message.Result;
import io.distfs.shared.setting.Setting;
import io.distfs.shared.setting.SettingsOwner;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import java.util.random.RandomGeneratorFactory;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Compares every {@link Prediction} over random commands with what {@link Namespace} then does: the
 * attributes and xattrs of all inodes, and the entries. {@code -Ddistfs.modelSeed=N} runs one seed.
 */
final class PredictionTest {
  private static final int COMMANDS = 3000;
  private static final Set<String> COVERED = new TreeSet<>();

  private final InMemoryMetaStore store = new InMemoryMetaStore();
  private StateView state = new StateView(store);

  /** A prediction that always says "synchronous" would agree with everything. */
  @AfterAll
  static void everyCaseWasPredicted() {
    if (Long.getLong("distfs.modelSeed") == null) {
      assertThat(COVERED).contains("SetXattr", "RemoveXattr", "inherited ACL", "chmod of an ACL");
      for (String kind :
          List.of("MakeNode", "Link", "Unlink", "RemoveDirectory", "Rename", "SetAttributes")) {
        assertThat(COVERED).contains(kind + " with flags", kind + " with xattrs");
      }
    }
  }

  @ParameterizedTest(name = "seed {0}")
  @MethodSource("io.distfs.rules.apply.ModelComparisonTest#seeds")
  void everyPredictionEqualsTheResult(long seed) {
    RandomGenerator random = RandomGeneratorFactory.of("L64X128MixRandom").create(seed);
    Genesis.format(store, Clusters.ofThree());
    Namespace namespace = new Namespace(store);
    ReferenceModel model = new ReferenceModel(Clusters.CREATED, 3);
    RandomCommands commands = new RandomCommands(model, random);
    for (long index = 1; index <= COMMANDS; index++) {
      Timestamp now = new Timestamp(Clusters.CREATED.seconds() + index, 0);
      Command command = withUsualAclFlags(commands.next());
      model.apply(now, command);
      Effect effect = isFromCorrectClient(command) ? predict(command.mutation(), now) : null;
      if (effect == null) {
        namespace.apply(index, now, List.of(command));
        continue;
      }
      long entry = index;
      assertPredicted(
          seed,
          command.mutation(),
          effect,
          () -> namespace.apply(entry, now, List.of(command)).getFirst());
    }
  }

  /**
   * Each predicted change is sent as a flush, far above the quotas, between snapshots and trash
   * moves.
   */
  @ParameterizedTest(name = "seed {0}")
  @MethodSource("io.distfs.rules.apply.ModelComparisonTest#seeds")
  void withEverySettingNoFlushIsRefusedOrDiffers(long seed) {
    Scenario scenario = new Scenario();
    state = new StateView(scenario.store());
    SnapshotWorkload workload = new SnapshotWorkload(scenario, new SplittableRandom(seed));
    enableEverySetting(scenario);
    int flushes = 0;
    for (int step = 0; step < COMMANDS / 3; step++) {
      Mutation mutation = workload.next();
      Timestamp now = new Timestamp(scenario.now().seconds() + 1, 0);
      Effect effect = predict(mutation, now);
      if (effect == null) {
        var _ = scenario.together(List.of(mutation));
        continue;
      }
      Mutation flush =
          new Mutation.Together(
              List.of(new Mutation.Together.Part(now, mutation)), true, List.of());
      assertPredicted(
          seed, mutation, effect, () -> ((Result.Parts) scenario.ok(flush)).outcomes().getFirst());
      flushes++;
    }
    assertThat(flushes).isGreaterThan(50);
    assertThat(
            scenario
                .send(scenario.make(InodeId.ROOT, "synchronous", FileType.REGULAR, 0644))
                .errno())
        .isEqualTo(Errno.EDQUOT);
    assertThat(scenario.problems()).isEmpty();
  }

  private static void enableEverySetting(Scenario scenario) {
    Map<Setting, Long> all = new EnumMap<>(Setting.class);
    Stream.of(Setting.values())
        .filter(setting -> !setting.isOfBackups())
        .forEach(setting -> all.put(setting, setting.accepts(1) ? 1L : Setting.OFF));
    Map<Setting, Long> limits = Map.of(Setting.QUOTA, 1L, Setting.QUOTA_FILES, 1L);
    for (Mutation step :
        List.of(
            new Mutation.RaiseLevel(Level.HIGHEST),
            new Mutation.IndexLinks(),
            new Mutation.ChangeSettings(SettingsOwner.of(InodeId.ROOT), all),
            new Mutation.ChangeSettings(new SettingsOwner(SettingsOwner.Kind.USER, 0), limits),
            new Mutation.ChangeSettings(new SettingsOwner(SettingsOwner.Kind.GROUP, 0), limits),
            new Mutation.CountUsage())) {
      assertThat(scenario.together(List.of(step)).getFirst().errno())
          .as("%s", step)
          .isEqualTo(Errno.OK);
    }
  }

  private void assertPredicted(
      long seed, Mutation mutation, Effect effect, Supplier<Outcome> apply) {
    Footprint footprint = Footprint.of(mutation);
    Snapshot expected = snapshot(footprint);
    expected.apply(effect);

    Outcome outcome = apply.get();

    String where = "seed " + seed + ", " + mutation;
    Snapshot actual = snapshot(footprint);
    assertThat(outcome.errno()).as(where).isEqualTo(Errno.OK);
    assertThat(actual.inodes).as(where).isEqualTo(expected.inodes);
    assertThat(actual.xattrs).as(where).isEqualTo(expected.xattrs);
    assertThat(actual.entries).as(where).isEqualTo(expected.entries);
    recordCoverage(mutation, effect);
  }

  /** Programs set ACLs without XATTR_CREATE or XATTR_REPLACE, and only that form is predicted. */
  private static Command withUsualAclFlags(Command command) {
    if (command.mutation() instanceof Mutation.SetXattr set && AccessListNames.has(set.name())) {
      Mutation usual =
          new Mutation.SetXattr(
              set.inode(),
              set.name(),
              set.value(),
              Mutation.SetXattr.SAME_STAYS,
              set.credentials());
      return new Command(command.session(), command.sequence(), command.lowestOpen(), usual);
    }
    return command;
  }

  /**
   * The generator also repeats commands, skips sequence numbers and uses ids it was not granted.
   */
  private boolean isFromCorrectClient(Command command) {
    Records records = new Records(store);
    SessionState session = records.session(command.session());
    return session != null
        && command.sequence() == session.lastApplied() + 1
        && Footprint.of(command.mutation()).created().stream()
            .map(InodeId::value)
            .allMatch(
                id ->
                    id > session.inodeUsed() && records.grants(command.session()).mayUseInode(id));
  }

  private @Nullable Effect predict(Mutation mutation, Timestamp now) {
    List<InodeId> created = Footprint.of(mutation).created();
    if (created.isEmpty()) {
      Prediction.Predicted predicted = state.prediction().ofChange(mutation, now);
      return predicted == null ? null : predicted.effect();
    }
    Function<InodeId, Effect> predicted = state.prediction().ofCreation(mutation, now);
    return predicted == null ? null : predicted.apply(created.getFirst());
  }

  private Snapshot snapshot(Footprint footprint) {
    Snapshot snapshot = new Snapshot(state.inodes(), new HashMap<>(), new HashMap<>());
    snapshot.inodes.keySet().forEach(inode -> snapshot.xattrs.put(inode, state.allXattrs(inode)));
    for (Footprint.Entry entry : footprint.entries()) {
      Attributes target = state.target(entry.directory(), entry.name());
      if (target != null) {
        snapshot.entries.put(entry, target.inode());
      }
    }
    return snapshot;
  }

  private record Snapshot(
      Map<InodeId, Attributes> inodes,
      Map<InodeId, Map<ByteString, ByteString>> xattrs,
      Map<Footprint.Entry, InodeId> entries) {
    void apply(Effect effect) {
      effect.attributes().forEach(inode -> inodes.put(inode.inode(), inode));
      for (Effect.Update update : effect.updates()) {
        switch (update) {
          case Effect.Created made ->
              xattrs.put(made.inode().inode(), Objects.requireNonNull(made.xattrs()));
          case Effect.XattrsChanged set ->
              xattrs.put(set.inode(), Objects.requireNonNull(set.xattrs()));
          case Effect.EntryAdded added -> entries.put(added.entry(), added.target().inode());
          case Effect.EntryRemoved removed -> entries.remove(removed.entry());
          case Effect.InodeChanged _, Effect.Unlinked _, Effect.ParentChanged _ -> {}
          case Effect.EntryStale _, Effect.InodeStale _ ->
              throw new AssertionError("inexact prediction: " + effect);
        }
      }
    }
  }

  private static void recordCoverage(Mutation mutation, Effect effect) {
    String kind = mutation.getClass().getSimpleName();
    COVERED.add(kind);
    for (Attributes inode : effect.attributes()) {
      COVERED.add(inode.flags() == 0 ? kind : kind + " with flags");
      COVERED.add(inode.bare() ? kind : kind + " with xattrs");
    }
    if (effect.creates() && !effect.subject().bare()) {
      COVERED.add("inherited ACL");
    }
    if (effect.updates().stream().anyMatch(Effect.XattrsChanged.class::isInstance)) {
      COVERED.add("chmod of an ACL");
    }
  }
}
