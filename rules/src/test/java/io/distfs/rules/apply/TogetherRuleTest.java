package io.distfs.rules.apply;

import static org.assertj.core.api.Assertions.assertThat;

import io.distfs.rules.inode.Effect;
import io.distfs.rules.inode.NewAttributes;
import io.distfs.rules.inode.NewContent;
import io.distfs.rules.inode.TakenName;
import io.distfs.rules.query.StateFacts;
import io.distfs.rules.row.Level;
import io.distfs.rules.row.Written;
import io.distfs.shared.error.Errno;
import io.distfs.shared.fs.AttributeChange;
import io.distfs.shared.fs.AttributeChange.TimeChange;
import io.distfs.shared.fs.Attributes;
import io.distfs.shared.fs.ByteString;
import io.distfs.shared.fs.Credentials;
import io.distfs.shared.fs.FileName;
import io.distfs.shared.fs.FileType;
import io.distfs.shared.fs.InlineSegment;
import io.distfs.shared.fs.Segment;
import io.distfs.shared.fs.Timestamp;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.message.Answer;
import io.distfs.shared.message.Command;
import io.distfs.shared.message.InodeVersion;
import io.distfs.shared.message.Mutation;
import io.distfs.shared.message.Mutation.Together;
import io.distfs.shared.message.Outcome;
import io.distfs.shared.message.Query;
import io.distfs.shared.message.Result;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;
import java.util.random.RandomGeneratorFactory;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Changes that clients were told of before the servers heard of them. */
class TogetherRuleTest {
  private static final int CHANGES = 2000;
  private static final List<Credentials> USERS =
      List.of(Credentials.ROOT, Scenario.USER, new Credentials(2000, 2000, List.of(1000)));

  private final Scenario scenario = new Scenario();

  @BeforeEach
  void leasesAreKnown() {
    scenario.system(new Mutation.RaiseLevel(Level.LEASES));
  }

  @AfterEach
  void theStructureIsSound() {
    assertThat(scenario.problems()).isEmpty();
  }

  private Timestamp soon() {
    return new Timestamp(scenario.now().seconds(), 5);
  }

  private Together together(List<Long> over, Mutation... changes) {
    List<Together.Part> parts = new ArrayList<>();
    for (Mutation change : changes) {
      parts.add(new Together.Part(soon(), change));
    }
    return new Together(parts, true, over);
  }

  private static List<Outcome> parts(Result result) {
    return ((Result.Parts) result).outcomes();
  }

  private Mutation.MakeNode file(String name) {
    return scenario.make(InodeId.ROOT, name, FileType.REGULAR, 0644);
  }

  @Test
  void eachChangeHasTheTimeAtWhichItWasMade() {
    Timestamp made = soon();
    Mutation.MakeNode wish = file("f");
    List<Outcome> outcomes = parts(scenario.ok(together(List.of(), wish)));
    Result.Node node = (Result.Node) outcomes.getFirst().result();
    assertThat(node.attributes().times().ctime()).isEqualTo(made);
    assertThat(scenario.stat(InodeId.ROOT).times().mtime()).isEqualTo(made);
  }

  @Test
  void aClockThatIsFarOffDoesNotCount() {
    Together.Part part = new Together.Part(Timestamp.EPOCH, file("f"));
    List<Outcome> outcomes = parts(scenario.ok(new Together(List.of(part), true, List.of())));
    Result.Node node = (Result.Node) outcomes.getFirst().result();
    assertThat(node.attributes().times().ctime()).isEqualTo(scenario.now());
  }

  @Test
  void whatIsRefusedLeavesTheOthers() {
    Mutation.MakeNode first = file("f");
    List<Outcome> outcomes = parts(scenario.ok(together(List.of(), first, file("f"), file("g"))));
    assertThat(outcomes)
        .extracting(Outcome::errno)
        .containsExactly(Errno.OK, Errno.EEXIST, Errno.OK);
    assertThat(scenario.names(InodeId.ROOT, 0, 10)).containsExactly("f", "g");
  }

  @Test
  void onlyCertainKindsGoTogether() {
    scenario.refused(Errno.EINVAL, together(List.of(), new Mutation.CloseSession()));
    scenario.refused(Errno.EINVAL, together(List.of()));
  }

  @Test
  void aSecondAnswerTellsWhetherItWasDone() {
    Together wish = together(List.of(), file("f"), file("f"));
    scenario.ok(wish);
    long sequence = scenario.lastSequence();
    Outcome again = scenario.apply(new Command(scenario.session(), sequence, sequence, wish));
    assertThat(parts(again.result())).containsExactly(Outcome.DONE, Outcome.refused(Errno.EEXIST));
  }

  @Test
  void whatWasTouchedIsRememberedUntilItIsOver() {
    Mutation.MakeNode wish = file("f");
    scenario.ok(together(List.of(), wish));
    StateFacts facts = new StateFacts(scenario.store());
    long first = scenario.lastSequence();
    assertThat(facts.written())
        .containsExactly(
            new Written(scenario.session(), first, List.of(wish.inode(), InodeId.ROOT)));
    scenario.ok(together(List.of(first), file("g")));
    assertThat(facts.written()).extracting(Written::sequence).containsExactly(first + 1);
    scenario.ok(new Mutation.CloseSession());
    assertThat(facts.written()).isEmpty();
  }

  /** Else clients would have told their callers something else than became of it. */
  @Test
  void serversDoWhatClientsForesee() {
    long seed = 1;
    RandomGenerator random = RandomGeneratorFactory.of("L64X128MixRandom").create(seed);
    List<InodeId> directories = new ArrayList<>(List.of(InodeId.ROOT));
    List<InodeId> nodes = new ArrayList<>(List.of(InodeId.ROOT));
    int foreseen = 0;
    for (int i = 0; i < CHANGES; i++) {
      Credentials who = USERS.get(random.nextInt(USERS.size()));
      scenario.as(who);
      Timestamp now = soon();
      if (random.nextBoolean()) {
        Attributes parent = scenario.stat(directories.get(random.nextInt(directories.size())));
        FileType type =
            List.of(FileType.REGULAR, FileType.DIRECTORY, FileType.SYMLINK).get(random.nextInt(3));
        Mutation.MakeNode wish =
            scenario.make(parent.inode(), "n" + i, type, random.nextInt(010000));
        Effect predicted =
            Objects.requireNonNull(
                    new StateView(scenario.store()).prediction().ofCreation(wish, now))
                .apply(wish.inode());
        Result.Node told =
            new Result.Node(predicted.subject(), predicted.attributes().getLast(), true);
        Outcome outcome = parts(scenario.ok(together(List.of(), wish))).getFirst();
        assertThat(outcome.result()).as("seed %d: %s", seed, wish).isEqualTo(told);
        nodes.add(wish.inode());
        if (type == FileType.DIRECTORY) {
          directories.add(wish.inode());
        }
        foreseen++;
      } else {
        Attributes known = scenario.stat(nodes.get(random.nextInt(nodes.size())));
        AttributeChange change = change(random);
        Outcome outcome =
            parts(scenario.ok(together(List.of(), scenario.change(known.inode(), change))))
                .getFirst();
        if (NewAttributes.areCertain(known, change, who)) {
          assertThat(outcome.result())
              .as("seed %d: %s of %s", seed, change, known)
              .isEqualTo(new Result.Changed(NewAttributes.after(known, change, now)));
          foreseen++;
        }
      }
    }
    assertThat(foreseen).isGreaterThan(CHANGES / 2);
  }

  @Test
  void serversTakeNamesAsClientsForesee() {
    InodeId from = scenario.mkdir(InodeId.ROOT, "from");
    InodeId to = scenario.mkdir(InodeId.ROOT, "to");
    InodeId file = scenario.create(from, "a");
    InodeId other = scenario.create(to, "b");
    InodeId directory = scenario.mkdir(from, "d");
    Attributes moved = TakenName.moved(scenario.stat(file), soon());
    Attributes replaced = TakenName.victim(scenario.stat(other), soon());
    Attributes source = TakenName.directory(scenario.stat(from), 0, soon());
    Attributes target = TakenName.directory(scenario.stat(to), 0, soon());
    Result renamed = one(scenario.rename(from, "a", to, "b", 0));
    assertThat(renamed)
        .isEqualTo(
            new Result.Renamed(moved, replaced, ((Result.Renamed) renamed).orphanSequence()));
    assertThat(scenario.stat(from)).isEqualTo(source);
    assertThat(scenario.stat(to)).isEqualTo(target);

    Attributes gone = TakenName.victim(scenario.stat(directory), soon());
    Attributes above = TakenName.directory(scenario.stat(from), 1, soon());
    Result removed = one(scenario.rmdir(from, "d"));
    assertThat(removed)
        .isEqualTo(new Result.Removed(gone, above, ((Result.Removed) removed).orphanSequence()));

    gone = TakenName.victim(scenario.stat(file), soon());
    above = TakenName.directory(scenario.stat(to), 0, soon());
    removed = one(scenario.unlink(to, "b"));
    assertThat(removed)
        .isEqualTo(new Result.Removed(gone, above, ((Result.Removed) removed).orphanSequence()));
  }

  @Test
  void serversChangeContentAndLinksAsClientsForesee() {
    RandomGenerator random = new SplittableRandom(2);
    InodeId file = scenario.create(InodeId.ROOT, "f");
    for (int i = 0; i < CHANGES; i++) {
      Attributes known = scenario.stat(file);
      List<Segment> old =
          ((Answer.Map) scenario.ask(new Query.GetFileMap(file, 0, Long.MAX_VALUE)))
              .map()
              .segments();
      int offset = random.nextInt(20_000);
      Attributes told;
      Mutation change;
      if (i % 10 == 0) {
        told = TakenName.linked(known, soon());
        change = new Mutation.Link(file, InodeId.ROOT, FileName.of("n" + i), Credentials.ROOT);
      } else if (i % 7 == 0) {
        told = NewContent.resized(known, old, offset, soon());
        change = scenario.change(file, AttributeChange.ofSize(offset));
      } else {
        List<Segment> written =
            List.of(new InlineSegment(offset, ByteString.wrap(new byte[1 + random.nextInt(5000)])));
        told = NewContent.written(known, old, written, soon(), soon());
        change = new Mutation.WriteData(file, written, List.of(), soon());
      }
      Result _ = one(change);
      assertThat(scenario.stat(file)).as("after %s", change).isEqualTo(told);
    }
  }

  @Test
  void aClaimTouchesWhatIsAsItsSenderKnowsIt() {
    Attributes same = scenario.stat(scenario.create(InodeId.ROOT, "same"));
    Attributes changed = scenario.stat(scenario.create(InodeId.ROOT, "changed"));
    scenario.ok(scenario.change(changed.inode(), AttributeChange.ofMode(0)));
    Result _ =
        one(
            new Mutation.Claim(
                List.of(
                    new InodeVersion(same.inode(), same.version()),
                    new InodeVersion(changed.inode(), changed.version()),
                    new InodeVersion(new InodeId(1 << 30), 1))));
    assertThat(new StateFacts(scenario.store()).written())
        .flatMap(Written::inodes)
        .containsExactly(same.inode());
    assertThat(scenario.stat(same.inode())).isEqualTo(same);
  }

  private Result one(Mutation change) {
    return parts(scenario.ok(together(List.of(), change))).getFirst().result();
  }

  private static AttributeChange change(RandomGenerator random) {
    return new AttributeChange(
        random.nextBoolean() ? null : random.nextInt(010000),
        random.nextInt(4) > 0 ? null : random.nextInt(3) * 1000,
        random.nextInt(4) > 0 ? null : random.nextInt(3) * 1000,
        null,
        time(random),
        time(random));
  }

  private static @Nullable TimeChange time(RandomGenerator random) {
    return switch (random.nextInt(4)) {
      case 0 -> new TimeChange.Now();
      case 1 -> new TimeChange.At(new Timestamp(random.nextInt(1000), 7));
      default -> null;
    };
  }
}
