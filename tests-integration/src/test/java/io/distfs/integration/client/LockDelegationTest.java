package io.distfs.integration.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.distfs.client.call.ServerCalls;
import io.distfs.client.vfs.ClientSettings;
import io.distfs.client.vfs.DistfsClient;
import io.distfs.client.vfs.Vfs;
import io.distfs.client.vfs.WiredClient;
import io.distfs.integration.harness.EmbeddedSystem;
import io.distfs.integration.harness.Ports;
import io.distfs.server.EmbeddedServer;
import io.distfs.server.assembly.ServerSettings;
import io.distfs.server.store.StoreSettings;
import io.distfs.shared.cluster.HostPort;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.fs.Credentials;
import io.distfs.shared.fs.FileLock;
import io.distfs.shared.fs.FileName;
import io.distfs.shared.fs.NewMode;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.message.Command;
import io.distfs.shared.message.Footprint;
import io.distfs.shared.transport.OtherUsers;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Lock delegation between whole clients and a real server. */
class LockDelegationTest {
  private static final Duration LIMIT = Duration.ofMinutes(1);
  private static final int CREATE = 0102;
  private static final FileLock LOCK =
      new FileLock(FileLock.Kind.RECORD, FileLock.Mode.EXCLUSIVE, 0, 9, 1, 4711);

  @TempDir private Path data;
  private final HostPort address = new HostPort("127.0.0.1", Ports.free(1).getFirst());
  private final List<Mount> mounts = new ArrayList<>();
  private final Deque<EmbeddedServer> running = new ArrayDeque<>();

  /** A client with leases, whose lock commands are counted and whose link can be cut. */
  private final class Mount {
    final AtomicInteger lockCommands = new AtomicInteger();
    final Vfs vfs;
    volatile boolean partitioned;

    Mount() {
      vfs =
          WiredClient.connect(
              ClientSettings.defaults(List.of(address), "mount").withWriteBehind(true), this::wire);
      EmbeddedSystem.takeLeases(vfs);
      mounts.add(this);
    }

    ServerCalls wire(ServerCalls calls) {
      return (ServerCalls)
          Proxy.newProxyInstance(
              getClass().getClassLoader(),
              new Class<?>[] {ServerCalls.class},
              (_, method, arguments) -> {
                if (partitioned && method.getReturnType() == CompletableFuture.class) {
                  return CompletableFuture.failedFuture(
                      new FsException(Errno.EHOSTDOWN, "partitioned"));
                }
                if (arguments != null
                    && arguments.length > 1
                    && arguments[1] instanceof Command command
                    && Footprint.of(command.mutation()).kind().label().equals("lock")) {
                  lockCommands.incrementAndGet();
                }
                return method.invoke(calls, arguments);
              });
    }

    Vfs.OpenFile open(String name) {
      return LockDelegationTest.open(vfs, name);
    }

    /** Returns when a hundred locks and unlocks in a row have needed no command. */
    void delegate(Vfs.OpenFile file) {
      await()
          .atMost(LIMIT)
          .until(
              () -> {
                int before = lockCommands.get();
                for (int i = 0; i < 100; i++) {
                  vfs.lock(file, LOCK, false);
                  vfs.lock(file, LOCK.unlocked(), false);
                }
                return lockCommands.get() == before;
              });
    }
  }

  private static Vfs.OpenFile open(Vfs vfs, String name) {
    return vfs.create(InodeId.ROOT, FileName.of(name), NewMode.of(0644), CREATE, Credentials.ROOT);
  }

  private void start(Duration timeout) {
    running.add(
        EmbeddedServer.start(
            new ServerSettings(
                data.resolve("server"),
                address,
                0,
                0,
                StoreSettings.DEFAULT,
                timeout,
                OtherUsers.REFUSED),
            _ -> {}));
  }

  @AfterEach
  void stop() {
    mounts.forEach(mount -> EmbeddedSystem.end(mount.vfs));
    running.forEach(EmbeddedServer::close);
  }

  private static void assertErrno(Errno errno, Runnable call) {
    assertThatThrownBy(call::run)
        .isInstanceOfSatisfying(FsException.class, e -> assertThat(e.errno()).isEqualTo(errno));
  }

  private static Vfs.OpenFile reopen(Vfs vfs, Vfs.OpenFile file) {
    return vfs.open(file.inode(), 2, Credentials.ROOT);
  }

  @Test
  void otherClientsMeetExactlyTheLocksHeldUnderADelegation() {
    start(ServerSettings.SESSION_DEFAULT);
    Mount holder = new Mount();
    try (Vfs withoutLeases =
        DistfsClient.connect(ClientSettings.defaults(List.of(address), "library"))) {
      for (Vfs other : List.of(new Mount().vfs, withoutLeases)) {
        other.lock(reopen(other, delegated(holder, false)), LOCK, false);
        Vfs.OpenFile locked = reopen(other, delegated(holder, true));
        assertErrno(Errno.EAGAIN, () -> other.lock(locked, LOCK, false));
        assertThat(other.conflictingLock(reopen(other, delegated(holder, true)), LOCK))
            .isEqualTo(LOCK);
      }
    }
  }

  private static Vfs.OpenFile delegated(Mount holder, boolean locked) {
    Vfs.OpenFile file = holder.open(UUID.randomUUID().toString());
    holder.delegate(file);
    if (locked) {
      holder.vfs.lock(file, LOCK, false);
    }
    return file;
  }

  @Test
  void delegationSurvivesAChangeOfLeader() {
    start(ServerSettings.SESSION_DEFAULT);
    Mount holder = new Mount();
    Vfs.OpenFile file = delegated(holder, true);
    running.remove().close();
    start(ServerSettings.SESSION_DEFAULT);
    Vfs other = new Mount().vfs;
    Vfs.OpenFile theirs = reopen(other, file);
    assertErrno(Errno.EAGAIN, () -> other.lock(theirs, LOCK, false));
    holder.vfs.unlockAll(file, LOCK.owner());
    other.lock(theirs, LOCK, false);
  }

  @Test
  void revocationEndsOnlyASessionThatHeldLocksUnderIt() {
    start(Duration.ofSeconds(4));
    Mount other = new Mount();
    Mount idle = new Mount();
    Mount busy = new Mount();
    Vfs.OpenFile first = other.open("first");
    Vfs.OpenFile second = other.open("second");
    other.vfs.syncAll();
    Vfs.OpenFile released = reopen(idle.vfs, first);
    Vfs.OpenFile held = reopen(busy.vfs, second);
    Vfs.OpenFile dirty = idle.open("dirty");
    idle.vfs.lock(dirty, LOCK, false);
    busy.delegate(held);
    busy.vfs.lock(held, LOCK, false);
    busy.partitioned = true;
    idle.delegate(released);
    idle.vfs.write(dirty, 0, ByteBuffer.allocate(100));
    idle.partitioned = true;

    other.vfs.lock(second, LOCK, true);
    other.vfs.lock(first, LOCK, false);
    idle.partitioned = false;
    busy.partitioned = false;

    assertErrno(
        Errno.EIO,
        () -> {
          busy.vfs.write(held, 0, ByteBuffer.allocate(1));
          busy.vfs.sync(held, false);
        });
    assertThat(other.vfs.getAttributes(second.inode()).size()).isZero();
    assertErrno(Errno.EAGAIN, () -> idle.vfs.lock(released, LOCK, false));
    idle.vfs.sync(dirty, false);
    assertThat(other.vfs.getAttributes(dirty.inode()).size()).isEqualTo(100);
    assertThat(other.vfs.conflictingLock(reopen(other.vfs, dirty), LOCK)).isEqualTo(LOCK);
  }
}
