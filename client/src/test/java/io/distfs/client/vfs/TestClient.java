package io.distfs.client.vfs;

import static io.distfs.client.vfs.ClientSettings.CACHE_TIMEOUT_DEFAULT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distfs.client.access.AccessTimePolicy;
import io.distfs.client.clock.ClientClock;
import io.distfs.client.fake.FakeCluster;
import io.distfs.client.fake.HoldsNothing;
import io.distfs.client.journal.StateJournal;
import io.distfs.client.meta.MetadataClient;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.fs.Attributes;
import io.distfs.shared.fs.Credentials;
import io.distfs.shared.fs.FileName;
import io.distfs.shared.fs.NewMode;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.message.Mutation;
import io.distfs.shared.setting.SettingText;
import io.distfs.shared.setting.SettingsOwner;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.function.Consumer;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;

/**
 * A whole client over a fake cluster, with what tests do over and over. It takes leases as a mount
 * does, unless it is made by {@link #library} or {@link #alone}.
 */
final class TestClient implements AutoCloseable {
  static final int CREATE = 0102;
  static final int APPEND = 02000;

  /** Long enough for a busy machine, and waited for by few tests. */
  static final Duration DEADLINE = Duration.ofSeconds(8);

  final Vfs vfs;

  TestClient(FakeCluster cluster) {
    this(cluster, ClientClock.system(), 8 << 20);
  }

  TestClient(FakeCluster cluster, ClientClock clock, long writeBufferBytes) {
    this(cluster, clock, writeBufferBytes, DEADLINE);
  }

  TestClient(FakeCluster cluster, ClientClock clock, long writeBufferBytes, Duration deadline) {
    this(cluster, clock, settings(cluster, writeBufferBytes, deadline, CACHE_TIMEOUT_DEFAULT));
  }

  /** One that saves what it cannot deliver. */
  TestClient(FakeCluster cluster, List<Path> rescueDirectories) {
    this(
        cluster,
        ClientClock.system(),
        ClientSettings.defaults(cluster.addresses(), "test")
            .withWriteBehind(true)
            .withRescueDirectories(rescueDirectories));
  }

  TestClient(FakeCluster cluster, ClientClock clock, StateJournal journal) {
    this(
        ClientAssembly.assemble(
                ClientSettings.defaults(cluster.addresses(), "test"),
                new ClientAssembly.Outside(
                    cluster, FakeCluster.placement(), clock, cluster.addresses()),
                journal)
            .connect(MetadataClient::connect));
    takeLeases(_ -> {});
  }

  private TestClient(FakeCluster cluster, ClientClock clock, ClientSettings settings) {
    this(DistfsClient.connect(settings, cluster, FakeCluster.placement(), clock));
    takeLeases(_ -> {});
  }

  /** Leaves the leases to the caller. */
  TestClient(Vfs vfs) {
    this.vfs = vfs;
  }

  /** One without leases, as the path and inode APIs of the library are. */
  static TestClient library(FakeCluster cluster) {
    return library(cluster, ClientClock.system(), 8 << 20);
  }

  static TestClient library(FakeCluster cluster, ClientClock clock, long writeBufferBytes) {
    return library(cluster, clock, writeBufferBytes, DEADLINE);
  }

  static TestClient library(
      FakeCluster cluster, ClientClock clock, long writeBufferBytes, Duration deadline) {
    return library(
        cluster, clock, settings(cluster, writeBufferBytes, deadline, CACHE_TIMEOUT_DEFAULT));
  }

  static TestClient library(FakeCluster cluster, ClientClock clock, ClientSettings settings) {
    return new TestClient(DistfsClient.connect(settings, cluster, FakeCluster.placement(), clock));
  }

  /** For a test that runs in both modes. */
  static TestClient of(FakeCluster cluster, long writeBufferBytes, boolean takesLeases) {
    return takesLeases
        ? new TestClient(cluster, ClientClock.system(), writeBufferBytes)
        : library(cluster, ClientClock.system(), writeBufferBytes);
  }

  /** One without leases that caches for an hour. */
  static TestClient alone(FakeCluster cluster) {
    return alone(cluster, DEADLINE);
  }

  /** The same with another deadline for its operations. */
  static TestClient alone(FakeCluster cluster, Duration deadline) {
    return library(
        cluster, ClientClock.system(), settings(cluster, 8 << 20, deadline, Duration.ofHours(1)));
  }

  /** The same, at whose deadline changes that were sent time out too. */
  static TestClient aloneAndSoft(FakeCluster cluster, Duration deadline) {
    return library(
        cluster,
        ClientClock.system(),
        settings(cluster, 8 << 20, deadline, Duration.ofHours(1)).withSoft(true));
  }

  private static ClientSettings settings(
      FakeCluster cluster, long writeBufferBytes, Duration deadline, Duration cacheTimeout) {
    return new ClientSettings(
            cluster.addresses(),
            "test",
            deadline,
            cacheTimeout,
            4 << 20,
            writeBufferBytes,
            1 << 20,
            Duration.ofSeconds(5),
            AccessTimePolicy.DEFAULT,
            false,
            ClientSettings.SERVER_USER_DEFAULT)
        .withWriteBehind(true);
  }

  Vfs.OpenFile create(String name) {
    return vfs.create(InodeId.ROOT, FileName.of(name), NewMode.of(0644), CREATE, Credentials.ROOT);
  }

  /** From now on it takes leases, and tells what its front end is to forget. */
  void takeLeases(Consumer<InodeId> forget) {
    takeLeases(vfs, forget);
  }

  static void takeLeases(Vfs vfs, Consumer<InodeId> forget) {
    vfs.onInvalidate(
        new InvalidationListener() {
          @Override
          public void invalidated(InodeId inode, boolean isLost) {}

          @Override
          public boolean takesRecalls() {
            return true;
          }

          @Override
          public long recalled(InodeId inode) {
            forget.accept(inode);
            return 0;
          }
        });
  }

  Vfs.OpenFile open(String name) {
    return vfs.open(lookup(name).inode(), 0, Credentials.ROOT);
  }

  /** Opened with O_APPEND. */
  Vfs.OpenFile append(String name) {
    return vfs.open(lookup(name).inode(), APPEND | 2, Credentials.ROOT);
  }

  Attributes lookup(String name) {
    return vfs.lookup(InodeId.ROOT, FileName.of(name));
  }

  /** Without the two of dots. */
  List<String> names(InodeId directory) {
    List<String> names = new ArrayList<>();
    Vfs.OpenDirectory open = vfs.openDirectory(directory);
    vfs.readDirectory(open, 0, (name, _, _) -> names.add(new String(name, StandardCharsets.UTF_8)));
    vfs.releaseDirectory(open);
    return names.subList(2, names.size());
  }

  void write(Vfs.OpenFile file, long offset, byte[] bytes) {
    boolean appends = (file.openFlags() & APPEND) != 0;
    int _ = vfs.write(file, appends ? Vfs.AT_END : offset, ByteBuffer.wrap(bytes));
  }

  byte[] read(Vfs.OpenFile file, long offset, int length) {
    ByteBuffer destination = ByteBuffer.allocate(length);
    int got = vfs.read(file, offset, destination);
    byte[] bytes = new byte[got];
    destination.flip().get(bytes);
    return bytes;
  }

  /** copy_file_range(2) until nothing is left. */
  void copy(Vfs.OpenFile source, long from, Vfs.OpenFile target, long to, long length) {
    long done = 0;
    long step = 1;
    while (done < length && step > 0) {
      step = vfs.copyRange(source, from + done, target, to + done, length - done);
      done += step;
    }
  }

  /** lseek(2); -1 for ENXIO. */
  long seek(Vfs.OpenFile file, long offset, int whence) {
    try {
      return vfs.seek(file, offset, whence);
    } catch (FsException e) {
      assertThat(e.errno()).isEqualTo(Errno.ENXIO);
      return -1;
    }
  }

  /** Another client finds just these bytes in a file. */
  static void assertReadElsewhere(FakeCluster cluster, String name, byte[] bytes) {
    try (TestClient other = library(cluster)) {
      Vfs.OpenFile file = other.open(name);
      assertThat(other.read(file, 0, bytes.length + 1)).isEqualTo(bytes);
      other.vfs.release(file);
    }
  }

  static void assertErrno(Errno errno, ThrowingCallable call) {
    assertThatThrownBy(call)
        .isInstanceOfSatisfying(
            FsException.class, e -> assertThat(e.errno()).as(e.getMessage()).isEqualTo(errno));
  }

  /** Changes settings of the root directory, given as assignments with blanks between. */
  static void configure(FakeCluster cluster, String settings) {
    try (var admin =
        new MetadataClient(
            cluster,
            ClientClock.system(),
            new MetadataClient.Settings(cluster.addresses(), DEADLINE, "admin"),
            new HoldsNothing())) {
      admin.connect();
      var values = SettingText.parseAssignments(List.of(settings.split(" ", -1)));
      var _ = admin.mutate(new Mutation.ChangeSettings(SettingsOwner.of(InodeId.ROOT), values));
    }
  }

  static byte[] random(long seed, int length) {
    byte[] bytes = new byte[length];
    new Random(seed).nextBytes(bytes);
    return bytes;
  }

  @Override
  public void close() {
    vfs.close(Duration.ofSeconds(2));
  }
}
