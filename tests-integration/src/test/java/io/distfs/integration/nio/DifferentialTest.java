package io.distfs.integration.nio;

import static org.assertj.core.api.Assertions.assertThat;

import io.distfs.client.nio.Caller;
import io.distfs.client.nio.DistfsFileSystemProvider;
import io.distfs.integration.harness.EmbeddedSystem;
import io.distfs.integration.syscall.User;
import io.distfs.shared.fs.Credentials;
import io.distfs.shared.libc.Accounts;
import java.io.IOException;
import java.net.URI;
import java.nio.channels.FileChannel;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFileAttributes;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Seeded operations give the same results and classes of exceptions as in a local directory. Each
 * user has a client of its own, so this also checks coherence.
 */
class DifferentialTest {
  private static final int SEEDS = Integer.getInteger("distfs.nio.seeds", 6);
  private static final int STEPS = 400;

  @TempDir static Path folder;
  private static EmbeddedSystem system;
  private static int umask;

  /** One user's view of both sides. A null user is the process. */
  private record Actor(
      @Nullable User user,
      FileSystem distfs,
      Map<Integer, FileChannel> localChannels,
      Map<Integer, FileChannel> channels) {}

  @BeforeAll
  static void start() throws IOException {
    system = EmbeddedSystem.start(Files.createDirectory(folder.resolve("server")));
    Files.setPosixFilePermissions(folder, PosixFilePermissions.fromString("rwxr-xr-x"));
    umask =
        0777
            & ~(Integer)
                Files.getAttribute(Files.createDirectory(folder.resolve("probe")), "unix:mode");
  }

  @AfterAll
  static void stop() {
    system.close();
  }

  static IntStream seeds() {
    return IntStream.rangeClosed(1, SEEDS);
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void oneUserGetsWhatTheDefaultProviderGives(int seed) throws IOException {
    try (FileSystem own = open(null)) {
      compare("one-" + seed, seed, List.of(actor(null, own)));
    }
  }

  @Tag("root")
  @ParameterizedTest
  @MethodSource("seeds")
  void severalUsersGetWhatTheDefaultProviderGives(int seed) throws IOException {
    User bob = User.BOB.in(User.ALICE.gid());
    try (FileSystem root = open(null);
        FileSystem ofAlice = open(User.ALICE);
        FileSystem ofBob = open(bob)) {
      compare(
          "several-" + seed,
          -seed,
          List.of(actor(null, root), actor(User.ALICE, ofAlice), actor(bob, ofBob)));
    }
  }

  @Test
  void pathsAgreeWithTheDefaultProvider() throws IOException {
    List<String> parts = List.of("", "/", "//", ".", "..", "a", "ab", "%2F", "x y", "+", "~");
    SplittableRandom random = new SplittableRandom(1);
    Supplier<String> texts =
        () ->
            random
                .ints(random.nextInt(7), 0, parts.size())
                .mapToObj(parts::get)
                .collect(Collectors.joining());
    try (FileSystem distfs = open(null)) {
      for (int round = 0; round < 5000; round++) {
        String one = texts.get();
        String other = texts.get();
        assertThat(lexical(distfs, one, other))
            .isEqualTo(lexical(FileSystems.getDefault(), one, other));
        Path path = distfs.getPath(one).toAbsolutePath();
        assertThat((Object) distfs.provider().getPath(path.toUri())).isEqualTo(path);
      }
    }
  }

  private static String lexical(FileSystem fileSystem, String first, String second) {
    Path one = fileSystem.getPath(first);
    Path other = fileSystem.getPath(second);
    return Arrays.asList(
            one,
            fileSystem.getPath(first, second),
            one.getParent(),
            one.getRoot(),
            one.getFileName(),
            one.getNameCount(),
            one.normalize(),
            one.resolve(other),
            one.resolveSibling(other),
            one.startsWith(other),
            one.endsWith(other),
            one.equals(other),
            Integer.signum(one.compareTo(other)),
            fileSystem.getPathMatcher("glob:**/a*").matches(one))
        .toString();
  }

  private static FileSystem open(@Nullable User user) throws IOException {
    var provider = new DistfsFileSystemProvider();
    URI uri = URI.create("distfs://" + system.address());
    return user == null
        ? provider.newFileSystem(uri, Map.of())
        : provider.newFileSystem(
            uri,
            Map.of(),
            new Caller(new Credentials(user.uid(), user.gid(), user.groups()), umask));
  }

  private static Actor actor(@Nullable User user, FileSystem distfs) {
    return new Actor(user, distfs, new HashMap<>(), new HashMap<>());
  }

  /** Both sides have the same path, so that absolute links agree. */
  private static void compare(String name, int seed, List<Actor> actors) throws IOException {
    Path local = folder.toRealPath().resolve(name);
    Path remote = actors.getFirst().distfs.getPath(local.toString());
    for (Path base : List.of(local, remote)) {
      Files.setPosixFilePermissions(
          Files.createDirectories(base), PosixFilePermissions.fromString("rwxrwxrwx"));
    }
    SplittableRandom random = new SplittableRandom(seed);
    int failures = 0;
    for (int step = 0; step < STEPS; step++) {
      Actor actor = actors.get(random.nextInt(actors.size()));
      long stepSeed = random.nextLong();
      boolean isRoot = actor.user == null && Accounts.own() == Accounts.ROOT;
      RandomStep here = new RandomStep(stepSeed, local, actor.localChannels, isRoot);
      String expected = actor.user == null ? here.run() : actor.user.impersonate(here::run);
      String actual =
          new RandomStep(stepSeed, actor.distfs.getPath(local.toString()), actor.channels, isRoot)
              .run();
      assertThat(actual).as("step %d of %s by %s", step, name, actor.user).isEqualTo(expected);
      assertThat(dump(remote))
          .as("after step %d of %s by %s, %s", step, name, actor.user, actual)
          .isEqualTo(dump(local));
      failures += actual.contains(" throws ") ? 1 : 0;
    }
    assertThat(failures).as("steps that failed").isBetween(1, STEPS * 9 / 10);
    for (Actor actor : actors) {
      for (FileChannel channel : actor.localChannels.values()) {
        channel.close();
      }
    }
  }

  private static String dump(Path path) throws IOException {
    PosixFileAttributes file =
        Files.readAttributes(path, PosixFileAttributes.class, LinkOption.NOFOLLOW_LINKS);
    StringBuilder text = new StringBuilder(path.getFileName() + " " + RandomStep.describe(file));
    if (file.isRegularFile() && Files.isReadable(path)) {
      text.append(' ').append(Arrays.hashCode(Files.readAllBytes(path)));
    } else if (file.isDirectory() && Files.isReadable(path) && Files.isExecutable(path)) {
      try (Stream<Path> entries = Files.list(path)) {
        for (Path entry : entries.sorted().toList()) {
          text.append('\n').append(dump(entry).indent(2).stripTrailing());
        }
      }
    }
    return text.toString();
  }
}
