package io.distfs.integration.operations;

import static org.assertj.core.api.Assertions.assertThat;

import io.distfs.integration.harness.JoinedCluster;
import io.distfs.integration.harness.LoopDevice;
import io.distfs.integration.harness.TestHosts;
import io.distfs.integration.syscall.Attributes;
import io.distfs.integration.syscall.Data;
import io.distfs.integration.syscall.Descriptors;
import io.distfs.integration.syscall.FailedCall;
import io.distfs.integration.syscall.Flags;
import io.distfs.integration.syscall.LinuxError;
import io.distfs.integration.syscall.Names;
import io.distfs.integration.syscall.User;
import io.distfs.integration.syscall.Xattrs;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A caller whom a key maps gets the errno that its user gets on ext4, from the call itself. */
final class MappedUsersIT {

  private static final User NOBODY = new User(65_534, 65_534);
  private static final User ROOT = new User(0, 0);
  private static final User MAPPED = new User(1000, 1000).in(27);
  private static final List<Integer> OTHER_IDS = List.of(0, 27, 4000);
  private static final int ACL_USER_OBJ = 1;
  private static final int ACL_USER = 2;
  private static final int ACL_GROUP_OBJ = 4;
  private static final int ACL_GROUP = 8;
  private static final int ACL_MASK = 0x10;
  private static final int ACL_OTHER = 0x20;

  /**
   * Each gets a directory with a file {@code d/f}, and the directories {@code d/s} and {@code e}.
   */
  private static final Map<String, Consumer<String>> CALLS =
      new TreeMap<>(
          Map.ofEntries(
              call("stat", at -> Attributes.stat(at + "d/f")),
              call("read", at -> opened(at + "d/f", Flags.O_RDONLY, fd -> Data.read(fd, 10))),
              call("write", at -> opened(at + "d/f", Flags.O_WRONLY, MappedUsersIT::write)),
              call("update", at -> opened(at + "d/f", Flags.O_RDWR, MappedUsersIT::write)),
              call("empty", at -> opened(at + "d/f", Flags.O_RDONLY | Flags.O_TRUNC, _ -> {})),
              call(
                  "create",
                  at -> opened(at + "d/new", Flags.O_WRONLY | Flags.O_CREAT, MappedUsersIT::write)),
              call(
                  "tmpfile",
                  at -> opened(at + "d", Flags.O_WRONLY | Flags.O_TMPFILE, MappedUsersIT::write)),
              call("list", at -> opened(at + "d", Flags.O_RDONLY | Flags.O_DIRECTORY, _ -> {})),
              call("truncate", at -> Data.truncate(at + "d/f", 1)),
              call("mkdir", at -> Names.mkdir(at + "d/new", 0755)),
              call("device", at -> Names.mknod(at + "d/new", Flags.S_IFCHR | 0600, 1, 3)),
              call("symlink", at -> Names.symlink("f", at + "d/new")),
              call("unlink", at -> Names.unlink(at + "d/f")),
              call("rmdir", at -> Names.rmdir(at + "d/s")),
              call("rename", at -> Names.rename(at + "d/f", at + "e/f")),
              call("move", at -> Names.rename(at + "d/s", at + "e/s")),
              call("exchange", at -> Names.rename(at + "d/s", at + "e", Flags.RENAME_EXCHANGE)),
              call("link", at -> Names.link(at + "d/f", at + "e/f")),
              call("chmod", at -> Attributes.chmod(at + "d/f", 02755)),
              call("chown", at -> Attributes.chown(at + "d/f", 4000, -1)),
              call("chgrp", at -> Attributes.chown(at + "d/f", -1, 27)),
              call("touch", at -> Attributes.touch(at + "d/f")),
              call("getxattr", at -> Xattrs.getxattr(at + "d/f", "user.a")),
              call("setxattr", at -> Xattrs.setxattr(at + "d/f", "user.b", "b")),
              call("setxattr of a directory", at -> Xattrs.setxattr(at + "d", "user.b", "b")),
              call("removexattr", at -> Xattrs.removexattr(at + "d/f", "user.a")),
              call("trusted", at -> Xattrs.setxattr(at + "d/f", "trusted.a", "a"))));

  @TempDir private Path folder;

  private static Map.Entry<String, Consumer<String>> call(String name, Consumer<String> call) {
    return Map.entry(name, call);
  }

  private static void opened(String path, int flags, IntConsumer use) {
    int fd = Descriptors.open(path, flags, 0644);
    try {
      use.accept(fd);
    } catch (FailedCall e) {
      throw new AssertionError(path + " was opened, and failed later", e);
    } finally {
      Descriptors.close(fd);
    }
  }

  private static void write(int fd) {
    Data.write(fd, "new");
    Data.fsync(fd);
  }

  @Test
  void errnosAreThoseOfExt4() throws IOException {
    compare(2);
  }

  @Test
  @Tag("full")
  void errnosAreThoseOfExt4InManyMoreCases() throws IOException {
    compare(30);
  }

  /** In a round, each caller makes each call. */
  private void compare(int rounds) throws IOException {
    try (TestHosts hosts = TestHosts.make(3);
        JoinedCluster cluster = new JoinedCluster(folder, hosts);
        LoopDevice ext4 = LoopDevice.ext4(folder, 256)) {
      JoinedCluster.Server server = cluster.begin(0);
      Path _ = cluster.token(server, "mount"); // waits for a leader
      Path whole = cluster.mount(server);
      Files.setPosixFilePermissions(folder, PosixFilePermissions.fromString("rwxr-xr-x"));
      List<Path> points = new ArrayList<>();
      for (String mapping : List.of("--squash-root", "--user=1000:1000,27")) {
        Path token =
            Files.writeString(
                folder.resolve("mapped"), cluster.distfs(server, "token", "mount", mapping));
        // The kernel passes a closed directory by a cached entry without asking.
        points.add(
            cluster.mountOn(
                server,
                hosts.host(1 + points.size()),
                "--servers",
                server.host().address(),
                "--token-file=" + token,
                "-oentry-timeout=0"));
      }
      List<Caller> callers =
          List.of(
              new Caller(points.get(0), ROOT, NOBODY),
              new Caller(points.get(0), MAPPED, MAPPED),
              new Caller(points.get(1), ROOT, MAPPED),
              new Caller(points.get(1), User.BOB, MAPPED));
      Set<String> seen = new TreeSet<>();
      List<String> differences = new ArrayList<>();
      for (int seed = 0; seed < rounds * callers.size() * CALLS.size(); seed++) {
        Caller caller = callers.get(seed % callers.size());
        String name = List.copyOf(CALLS.keySet()).get(seed / callers.size() % CALLS.size());

        String want =
            outcome(
                seed,
                name,
                ext4.mountPoint(),
                new Caller(ext4.mountPoint(), caller.mapped, caller.mapped));
        if (caller.real.equals(User.BOB)
            && needsCapability(name, ext4.mountPoint().resolve(seed + "/d/f"))) {
          continue;
        }
        String have = outcome(seed, name, whole, caller);
        seen.add(want.split(" ", 2)[0]);
        if (!want.equals(have)) {
          differences.add(
              "%d, %s by %s: want %s, have %s".formatted(seed, name, caller, want, have));
        }
      }
      assertThat(differences).isEmpty();
      assertThat(seen).contains("ok", "EACCES", "EPERM");
    }
  }

  /**
   * Whether the kernel refuses a call by the real user before the daemon sees it: a device takes
   * CAP_MKNOD, and a link to another user's set-UID file CAP_FOWNER.
   */
  private static boolean needsCapability(String call, Path file) throws IOException {
    return call.equals("device")
        || (call.equals("link") && ((int) Files.getAttribute(file, "unix:mode") & 04000) != 0);
  }

  /** Who calls on a mount, and whom that acts as. */
  private record Caller(Path point, User real, User mapped) {}

  /** The errno, and the owners and modes afterwards. */
  private static String outcome(int seed, String call, Path unconfined, Caller caller) {
    String directory = unconfined + "/" + seed + "/";
    prepare(directory, new SplittableRandom(seed), caller.mapped);
    String errno = "ok";
    try {
      caller.real.act(
          () -> Objects.requireNonNull(CALLS.get(call)).accept(caller.point + "/" + seed + "/"));
    } catch (FailedCall e) {
      errno = LinuxError.name(e.errno());
    }
    return errno
        + " "
        + Stream.of("d/f", "d/new", "e/f").map(name -> describe(Path.of(directory, name))).toList();
  }

  private static String describe(Path path) {
    try {
      return new TreeMap<>(
              Files.readAttributes(path, "unix:uid,gid,mode", LinkOption.NOFOLLOW_LINKS))
          .values()
          .toString();
    } catch (NoSuchFileException _) {
      return "-";
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static void prepare(String at, RandomGenerator random, User user) {
    Stream.of("", "d", "d/s", "e").forEach(name -> Names.mkdir(at + name, 0755));
    opened(at + "d/f", Flags.O_WRONLY | Flags.O_CREAT, fd -> Data.write(fd, "content"));
    Xattrs.setxattr(at + "d/f", "user.a", "a");
    for (String name : List.of("d/f", "d/s", "d", "e")) {
      int owner = anyId(random, user);
      int group = anyId(random, user);
      Attributes.chown(at + name, owner, group);
      // Another user's set-ID file is never writable under a mapping, unlike on ext4.
      int special = !name.equals("d/f") ? 03000 : owner == user.uid() ? 04000 : 0;
      Attributes.chmod(
          at + name,
          (random.nextInt(07777) & special)
              | permissions(random) << 6
              | permissions(random) << 3
              | permissions(random));
      if (random.nextInt(3) == 0) {
        Xattrs.setxattr(at + name, "system.posix_acl_access", acl(random, user), 0);
      }
    }
  }

  private static int anyId(RandomGenerator random, User user) {
    return random.nextInt(3) == 0 ? user.uid() : OTHER_IDS.get(random.nextInt(OTHER_IDS.size()));
  }

  /** Each bit is set in three cases of four. */
  private static int permissions(RandomGenerator random) {
    int bits = random.nextInt(0100);
    return (bits >> 3) | (bits & 7);
  }

  private static byte[] acl(RandomGenerator random, User user) {
    List<Integer> tags =
        List.of(ACL_USER_OBJ, ACL_USER, ACL_GROUP_OBJ, ACL_GROUP, ACL_MASK, ACL_OTHER);
    ByteBuffer bytes =
        ByteBuffer.allocate(Integer.BYTES + Long.BYTES * tags.size())
            .order(ByteOrder.LITTLE_ENDIAN)
            .putInt(2);
    for (int tag : tags) {
      bytes
          .putShort((short) tag)
          .putShort((short) permissions(random))
          .putInt(tag == ACL_USER || tag == ACL_GROUP ? anyId(random, user) : -1);
    }
    return bytes.array();
  }
}
