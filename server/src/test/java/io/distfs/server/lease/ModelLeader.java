package io.distfs.server.lease;

import static org.awaitility.Awaitility.await;

import io.distfs.server.lease.ModelWorld.Outcome;
import io.distfs.server.lease.ModelWorld.Session;
import io.distfs.server.lease.ModelWorld.Wish;
import io.distfs.shared.fs.FileName;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.id.SessionId;
import io.distfs.shared.message.AwaitLease.Wanted;
import io.distfs.shared.message.AwaitRecall.Recall;
import io.distfs.shared.message.Footprint;
import io.distfs.shared.message.Generation;
import io.distfs.shared.message.Lease;
import io.distfs.shared.message.Recalled;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** A leader with its {@link LeaseTable}, a log that takes its time, and commands in their order. */
final class ModelLeader {
  private static final long TICK = ModelWorld.SECOND / 4;
  static final LeaseTimes TIMES = new LeaseTimes(8 * ModelWorld.SECOND, 10 * ModelWorld.SECOND);

  private final ModelWorld world;
  private final LeaseTable table;
  private final Map<SessionId, TreeMap<Long, Arrived>> early = new HashMap<>();
  private final Map<SessionId, Long> next = new HashMap<>();
  private List<Entry> queue = new ArrayList<>();
  private List<Entry> flying = List.of();

  /** Another one may lead: nothing passes a barrier, nothing gets into the log. */
  private boolean deposed;

  private long deposedNanos;
  private long deposedIndex;
  private Map<Integer, Map<String, Integer>> lastKnown = Map.of();

  /** And it knows. */
  private boolean ended;

  /** An answer as a mount sees it. */
  record Answer(
      Generation generation,
      Map<Integer, Map<String, Integer>> told,
      List<Lease> leases,
      @Nullable Outcome outcome) {
    @Nullable Integer named(int directory, String name) {
      return told.getOrDefault(directory, Map.of()).get(name);
    }
  }

  private record Arrived(Wish wish, Consumer<Answer> reply) {}

  private record Entry(
      SessionId by, long number, Wish wish, @Nullable Entrant entrant, Consumer<Answer> reply) {}

  ModelLeader(ModelWorld world) {
    this.world = world;
    List<SessionId> before = new ArrayList<>();
    world.sessions.forEach(
        (id, session) -> {
          if (session.takesLeases) {
            before.add(id);
          }
        });
    this.table = new LeaseTable(world.term, world.index, before, TIMES, world.now());
    tick();
  }

  /** What is in the log may or may not be there for the next leader; this one hears late. */
  void depose() {
    deposed = true;
    deposedNanos = world.now();
    deposedIndex = world.index;
    lastKnown = world.contents();
    int kept = world.random.nextInt(flying.size() + 1);
    for (int i = 0; i < flying.size(); i++) {
      Entry entry = flying.get(i);
      if (i < kept) {
        carryOut(entry);
      }
      if (entry.entrant() != null) {
        table.doubt(entry.entrant(), world.now());
      }
    }
    world.at((long) (world.random.nextDouble() * 12 * ModelWorld.SECOND), () -> ended = true);
  }

  private void tick() {
    if (!ended) {
      table.tick(world.now());
      sendRecalls();
      world.at(TICK, this::tick);
    }
  }

  private void sendRecalls() {
    for (SessionId session : table.recalled()) {
      List<Recall> recalls = table.recalls(session, world.now());
      world.send(() -> ModelMount.of(world, session).recalled(session, recalls));
    }
  }

  void keepAlive(SessionId by, Generation in, Consumer<Generation> reply) {
    if (deposed) {
      return;
    }
    world.sessions.computeIfAbsent(by, _ -> new Session()).takesLeases = true;
    Generation now = table.heard(by, in, world.now());
    if (by.value() > 1) { // the first mount is of an older version
      table.enableContentLeases(by);
    }
    if (now != null) {
      world.send(() -> reply.accept(now));
    }
  }

  /** A look at a name and what it leads to, or at a file by its number. */
  void query(
      SessionId by, Generation sureOf, int asked, @Nullable String name, Consumer<Answer> reply) {
    boolean passedBarrier = !deposed;
    Map<Integer, Map<String, Integer>> told = new HashMap<>();
    told.put(asked, content(asked));
    Integer file = name == null ? null : content(asked).get(name);
    if (file != null) {
      told.put(file, content(file));
    }
    List<InodeId> inodes = told.keySet().stream().map(ModelWorld::inode).toList();
    Told what = new Told(by, inodes, deposed ? deposedIndex : world.index);
    long pause = world.random.nextInt(3) == 0 ? world.random.nextLong(ModelWorld.SECOND / 5) : 0;
    world.at(
        pause,
        () -> {
          if (!ended && (passedBarrier || table.isCurrent(what, sureOf, deposedNanos))) {
            List<Lease> leases = table.look(what, world.now());
            Answer answer = new Answer(table.generation(by), told, leases, null);
            world.send(() -> reply.accept(answer));
          }
        });
  }

  private Map<String, Integer> content(int inode) {
    return deposed ? lastKnown.getOrDefault(inode, Map.of()) : world.content(inode);
  }

  void command(SessionId by, long number, Wish wish, Consumer<Answer> reply) {
    if (deposed) {
      return;
    }
    Session session = world.sessions.computeIfAbsent(by, _ -> new Session());
    if (number <= session.last) {
      answer(by, session.outcomes.get(number), List.of(), reply);
      return;
    }
    TreeMap<Long, Arrived> waiting = early.computeIfAbsent(by, _ -> new TreeMap<>());
    waiting.put(number, new Arrived(wish, reply));
    long expected = Math.max(next.getOrDefault(by, 0L), session.last + 1);
    for (Arrived one = waiting.remove(expected); one != null; one = waiting.remove(expected)) {
      admit(by, expected++, one);
    }
    next.put(by, expected);
  }

  private void admit(SessionId by, long number, Arrived arrived) {
    Footprint change = change(arrived.wish());
    Entrant entrant = null;
    if (table.takeNames(by, change)) {
      List<Wanted> touched = touched(change);
      if (table.isFree(by, touched, change.contents(), world.now())) {
        entrant = new Entrant(by, change, touched);
        table.begin(entrant);
      } else {
        table.clear(by, touched, change.contents(), world.now());
        table.releaseNames(by, change);
      }
    }
    queue.add(new Entry(by, number, arrived.wish(), entrant, arrived.reply()));
    commitSoon();
  }

  private static Footprint change(Wish wish) {
    InodeId directory = ModelWorld.inode(wish.directory());
    FileName name = FileName.of(wish.name());
    return switch (wish.what()) {
      case "write" -> Footprints.write(ModelWorld.inode(wish.file()));
      case "make" -> Footprints.create(directory, name);
      case "drop" -> Footprints.unlink(directory, name);
      default -> Footprints.link(ModelWorld.inode(wish.file()), directory, name);
    };
  }

  private List<Wanted> touched(Footprint change) {
    List<Wanted> touched = new ArrayList<>();
    change.inodes().forEach(inode -> touched.add(new Wanted(inode, false)));
    for (Footprint.Entry name : change.removed()) {
      Integer file = world.file((int) name.directory().value(), name.name().toString());
      if (file != null) {
        touched.add(new Wanted(ModelWorld.inode(file), true));
      }
    }
    return touched;
  }

  /** One batch at a time; one commit in a hundred hangs. */
  private void commitSoon() {
    if (!flying.isEmpty() || queue.isEmpty() || deposed) {
      return;
    }
    flying = queue;
    queue = new ArrayList<>();
    long hangs = world.random.nextInt(100) == 0 ? 9 * ModelWorld.SECOND : 0;
    world.at(
        ModelWorld.SECOND / 500 + world.random.nextLong(ModelWorld.SECOND / 20) + hangs,
        () -> {
          if (!deposed) {
            List<Entry> landed = flying;
            landed.forEach(this::land);
            flying = List.of();
            commitSoon();
          }
        });
  }

  private void land(Entry entry) {
    Outcome outcome = carryOut(entry);
    List<Lease> leases = List.of();
    if (entry.entrant() != null) {
      table.landed(entry.entrant(), world.index);
      List<InodeId> touched = entry.entrant().touched().stream().map(Wanted::inode).toList();
      Told told = new Told(entry.by(), touched, world.index);
      leases = table.look(table.passOn(entry.entrant(), told, world.now()), world.now());
    }
    answer(entry.by(), outcome, leases, entry.reply());
  }

  private Outcome carryOut(Entry entry) {
    Session session = world.sessions.get(entry.by());
    if (session == null || entry.number() != session.last + 1) {
      throw world.wrong("command " + entry.number() + " out of order");
    }
    world.index++;
    Outcome outcome =
        entry.entrant() == null ? new Outcome(false, true, null) : world.apply(entry.wish());
    session.last = entry.number();
    session.outcomes.put(entry.number(), outcome);
    return outcome;
  }

  private void answer(
      SessionId by, @Nullable Outcome outcome, List<Lease> leases, Consumer<Answer> reply) {
    Map<Integer, Map<String, Integer>> told = new HashMap<>();
    for (Lease lease : leases) {
      int inode = (int) lease.inode().value();
      told.put(inode, world.content(inode));
    }
    Answer answer = new Answer(table.generation(by), told, leases, outcome);
    world.send(() -> reply.accept(answer));
  }

  /** Answers when nobody else has a lease of what a change touches. */
  void await(SessionId by, Wish wish, Runnable reply) {
    if (ended) {
      return;
    }
    List<Wanted> touched = touched(change(wish));
    if (table.isFree(by, touched, List.of(), world.now())) {
      world.send(reply);
    } else {
      table.clear(by, touched, List.of(), world.now());
      sendRecalls();
      world.at(ModelWorld.SECOND / 20, () -> await(by, wish, reply));
    }
  }

  void givenBack(SessionId by, List<Recalled.Done> done) {
    if (!ended) {
      table.givenBack(by, done, world.now());
    }
  }
}
