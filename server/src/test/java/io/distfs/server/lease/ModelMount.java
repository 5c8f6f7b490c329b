package io.distfs.server.lease;

import io.distfs.server.lease.ModelLeader.Answer;
import io.distfs.server.lease.ModelWorld.Wish;
import io.distfs.shared.id.SessionId;
import io.distfs.shared.message.AwaitRecall;
import io.distfs.shared.message.AwaitRecall.Recall;
import io.distfs.shared.message.Generation;
import io.distfs.shared.message.Lease;
import io.distfs.shared.message.Recalled;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** A mount with two callers: its cache, and a kernel that believes names for half a second. */
final class ModelMount {
  private static final long KERNEL_BELIEVES = ModelWorld.SECOND / 2;
  private static final int CALLS = 10;

  private final ModelWorld world;
  private final SessionId session;
  private final Map<Integer, Map<String, Integer>> cache = new HashMap<>();
  private final Map<String, Believed> kernel = new HashMap<>();

  /** The values of open files that are cached under a content lease. */
  private final Map<Integer, Integer> pages = new HashMap<>();

  /** When something was last taken back or changed here: older questions bring no lease. */
  private final Map<Integer, Long> overtaken = new HashMap<>();

  private final Map<Integer, Integer> changing = new HashMap<>();
  private Generation generation = Generation.NONE;
  private long forgottenAt;
  private long trustedUntil = -1;

  /** When an outcome of another generation came; -1 if a later sign of life was answered. */
  private long strayAt = -1;

  private long order;
  private long lastCommand;
  private long stillUntil;
  private long cutUntil;

  private record Believed(int file, long until) {}

  ModelMount(ModelWorld world, int number) {
    this.world = world;
    this.session = new SessionId(number + 1L);
  }

  static ModelMount of(ModelWorld world, SessionId session) {
    return world.mounts.get((int) session.value() - 1);
  }

  void begin(Runnable done) {
    keepAlive(true);
    for (int caller = 0; caller < 2; caller++) {
      later(world.random.nextLong(2 * ModelWorld.SECOND), () -> call(CALLS, done));
    }
  }

  /** The process stops for a while, or only its connections do. */
  void standStill(long nanos, boolean cut) {
    if (cut) {
      cutUntil = world.now() + nanos;
    } else {
      stillUntil = world.now() + nanos;
    }
  }

  private void here(Runnable action) {
    if (world.now() < stillUntil) {
      world.at(stillUntil - world.now() + world.random.nextLong(1000), () -> here(action));
    } else {
      action.run();
    }
  }

  private void later(long delay, Runnable action) {
    world.at(delay, () -> here(action));
  }

  private void toLeader(Consumer<ModelLeader> message) {
    if (world.now() >= cutUntil) {
      world.send(
          () -> {
            ModelLeader leader = world.leader;
            if (leader != null) {
              message.accept(leader);
            }
          });
    }
  }

  /** Also to one that does not know yet that it leads no more. */
  private void toAnyLeader(Consumer<ModelLeader> message) {
    ModelLeader deposed = world.deposed;
    if (deposed == null || world.isWell() || world.random.nextBoolean()) {
      toLeader(message);
    } else if (world.now() >= cutUntil) {
      world.send(() -> message.accept(deposed));
    }
  }

  private void heard(Runnable action) {
    if (world.now() >= cutUntil) {
      here(action);
    }
  }

  private void keepAlive(boolean again) {
    long sent = world.now();
    Generation in = sent > forgottenAt ? generation : Generation.NONE;
    toLeader(leader -> leader.keepAlive(session, in, now -> heard(() -> keptAlive(now, sent))));
    if (again) {
      later(ModelWorld.SECOND, () -> keepAlive(true));
    }
  }

  private void keptAlive(Generation now, long sent) {
    if (sent > strayAt) {
      strayAt = -1;
    }
    if (now.compareTo(generation) > 0) {
      cache.clear();
      pages.clear();
      generation = now;
      forgottenAt = world.now() + KERNEL_BELIEVES;
      later(KERNEL_BELIEVES + 1000, () -> keepAlive(false));
    }
    if (now.equals(generation)) {
      trustedUntil = Math.max(trustedUntil, sent + ModelLeader.TIMES.believedNanos());
    }
  }

  private boolean believes() {
    return world.now() < trustedUntil;
  }

  /** Takes what an answer brings leases of, unless something has overtaken it. */
  private Set<Integer> take(Answer answer, long asked, int ownChanges) {
    Set<Integer> taken = new HashSet<>();
    for (Lease lease : answer.leases()) {
      int inode = (int) lease.inode().value();
      if (lease.kind() == Lease.Kind.READ && isCurrent(answer, inode, asked, ownChanges)) {
        cache.put(inode, answer.told().get(inode));
        taken.add(inode);
      }
    }
    return taken;
  }

  private boolean isCurrent(Answer answer, int inode, long asked, int ownChanges) {
    return answer.generation().equals(generation)
        && asked > overtaken.getOrDefault(inode, 0L)
        && changing.getOrDefault(inode, 0) <= ownChanges;
  }

  private void call(int left, Runnable done) {
    if (left == 0) {
      done.run();
      return;
    }
    int directory = pick(world.directories);
    String name = pick(world.names);
    long begin = world.now();
    if (believes()) {
      pages.forEach((file, value) -> world.checkContent(session, file, value));
    }
    Runnable next = () -> later(world.random.nextLong(pause()), () -> call(left - 1, done));
    look(
        directory,
        name,
        (file, value) -> {
          world.check(session, directory, name, file, value, begin);
          change(directory, name, file, next);
        });
  }

  private long pause() {
    long longest = pick(List.of(1L, 50L, 1000L, 4000L));
    return Math.max(1, longest * ModelWorld.SECOND / (world.brisk ? 5000 : 1000));
  }

  private <T> T pick(List<T> list) {
    return list.get(world.random.nextInt(list.size()));
  }

  /** After a look, half of the callers change what they saw. */
  private void change(int directory, String name, @Nullable Integer file, Runnable next) {
    if (world.random.nextBoolean()) {
      next.run();
    } else if (file == null) {
      change(new Wish(session, "make", directory, name, world.newFile(), world.newFile()), next);
    } else {
      switch (world.random.nextInt(3)) {
        case 0 -> change(new Wish(session, "write", directory, name, file, world.newFile()), next);
        case 1 -> change(new Wish(session, "drop", directory, name, file, 0), next);
        default ->
            change(
                new Wish(session, "link", pick(world.directories), pick(world.names), file, 0),
                next);
      }
    }
  }

  private void look(
      int directory, String name, BiConsumer<@Nullable Integer, @Nullable Integer> seen) {
    Believed believed = kernel.get(directory + name);
    if (believed != null && world.now() < believed.until()) {
      Map<String, Integer> known = cache.get(believed.file());
      if (known != null && believes()) {
        seen.accept(believed.file(), known.get(""));
      } else {
        ask(believed.file(), null, seen);
      }
      return;
    }
    Map<String, Integer> names = believes() ? cache.get(directory) : null;
    Integer file = names == null ? null : names.get(name);
    Map<String, Integer> content = file == null ? null : cache.get(file);
    if (names != null && file == null) {
      seen.accept(null, null);
    } else if (file != null && content != null) {
      tellKernel(directory, name, file);
      seen.accept(file, content.get(""));
    } else {
      ask(directory, name, seen);
    }
  }

  /** Under a lease of what the name leads to, and never for longer than that is believed. */
  private void tellKernel(int directory, String name, int file) {
    if (believes() && cache.containsKey(file)) {
      long until = Math.min(world.now() + KERNEL_BELIEVES, trustedUntil);
      kernel.put(directory + name, new Believed(file, until));
    }
  }

  private void ask(
      int asked, @Nullable String name, BiConsumer<@Nullable Integer, @Nullable Integer> seen) {
    long at = ++order;
    long sent = world.now();
    boolean[] answered = new boolean[1];
    Generation sureOf = believes() && strayAt < 0 ? generation : Generation.NONE;
    toAnyLeader(
        leader ->
            leader.query(
                session,
                sureOf,
                asked,
                name,
                answer ->
                    heard(
                        () -> {
                          Integer file =
                              name == null ? Integer.valueOf(asked) : answer.named(asked, name);
                          Set<Integer> taken = take(answer, at, 0);
                          believeName(answer, asked, name, file, taken, at, sent);
                          if (!answered[0]) {
                            answered[0] = true;
                            Map<String, Integer> content =
                                file == null ? null : answer.told().get(file);
                            seen.accept(file, content == null ? null : content.get(""));
                          }
                        })));
    later(
        3 * ModelWorld.SECOND,
        () -> {
          if (!answered[0]) {
            answered[0] = true;
            ask(asked, name, seen);
          }
        });
  }

  private void believeName(
      Answer answer,
      int directory,
      @Nullable String name,
      @Nullable Integer file,
      Set<Integer> taken,
      long asked,
      long sent) {
    if (name == null || file == null) {
      return;
    }
    boolean named = answer.leases().contains(new Lease(ModelWorld.inode(file), Lease.Kind.NAME));
    if (taken.contains(file)) {
      tellKernel(directory, name, file);
    } else if (named && isCurrent(answer, file, asked, 0)) {
      long until = Math.min(sent + ModelWorld.SECOND, trustedUntil);
      kernel.put(directory + name, new Believed(file, until));
    }
  }

  private static List<Integer> touched(Wish wish) {
    return switch (wish.what()) {
      case "make" -> List.of(wish.directory());
      case "write" -> List.of(wish.file());
      default -> List.of(wish.directory(), wish.file());
    };
  }

  private void change(Wish wish, Runnable done) {
    List<Integer> touched = touched(wish);
    if (wish.what().equals("drop")) {
      kernel.remove(wish.directory() + wish.name());
    }
    long at = ++order;
    for (int inode : touched) {
      cache.remove(inode);
      pages.remove(inode);
      changing.merge(inode, 1, Integer::sum);
      overtaken.put(inode, at - 1);
    }
    submit(wish, ++lastCommand, at, new boolean[1], done);
  }

  /** Again and again until there is an outcome. */
  private void submit(Wish wish, long number, long at, boolean[] answered, Runnable done) {
    if (answered[0]) {
      return;
    }
    toLeader(
        leader ->
            leader.command(
                session,
                number,
                wish,
                answer ->
                    heard(
                        () -> {
                          if (!answered[0]) {
                            answered[0] = true;
                            changed(wish, answer, at, done);
                          }
                        })));
    later(3 * ModelWorld.SECOND / 2, () -> submit(wish, number, at, answered, done));
  }

  private void changed(Wish wish, Answer answer, long at, Runnable done) {
    if (!answer.generation().equals(generation)) {
      strayAt = world.now();
    }
    if (wish.what().equals("drop")) {
      kernel.remove(wish.directory() + wish.name()); // as a kernel does with what it unlinked
    }
    take(answer, at, 1);
    long end = ++order;
    for (int inode : touched(wish)) {
      changing.merge(inode, -1, Integer::sum);
      overtaken.put(inode, end);
    }
    Integer removed = answer.outcome() == null ? null : answer.outcome().file();
    if (removed != null) {
      overtaken.put(removed, end); // the name may have led elsewhere than was known here
    }
    if (answer.outcome() != null && answer.outcome().notYet()) {
      await(wish, () -> change(wish, done));
    } else {
      world.returned(wish);
      done.run();
    }
  }

  private void await(Wish wish, Runnable then) {
    boolean[] answered = new boolean[1];
    Runnable once =
        () -> {
          if (!answered[0]) {
            answered[0] = true;
            then.run();
          }
        };
    toLeader(leader -> leader.await(session, wish, () -> heard(once)));
    later(5 * ModelWorld.SECOND, once);
  }

  void recalled(SessionId whose, List<Recall> recalls) {
    heard(
        () -> {
          List<Recalled.Done> done = new ArrayList<>();
          for (Recall recall : recalls) {
            int inode = (int) recall.inode().value();
            Integer value = cache.getOrDefault(inode, Map.of()).getOrDefault("", pages.get(inode));
            cache.remove(inode);
            pages.remove(inode);
            if (recall.kind() == AwaitRecall.Kind.DROP_ATTRIBUTES && value != null) {
              pages.put(inode, value);
            }
            overtaken.put(inode, ++order);
            done.add(
                new Recalled.Done(recall.number(), namedMillis(inode), pages.containsKey(inode)));
          }
          toLeader(leader -> leader.givenBack(whose, done));
        });
  }

  private int namedMillis(int file) {
    long longest = 0;
    for (Believed one : kernel.values()) {
      if (one.file() == file) {
        longest = Math.max(longest, one.until() - world.now());
      }
    }
    return (int) ((longest + 999_999) / 1_000_000);
  }
}
