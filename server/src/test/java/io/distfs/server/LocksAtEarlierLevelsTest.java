package io.distfs.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distfs.rules.row.Level;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.fs.FileLock;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.id.ServerId;
import io.distfs.shared.message.Answer;
import io.distfs.shared.message.DelegationChange;
import io.distfs.shared.message.Mutation;
import io.distfs.shared.message.Query;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Locks on a server of an earlier version. */
class LocksAtEarlierLevelsTest {
  private static final FileLock EXCLUSIVE =
      new FileLock(FileLock.Kind.RECORD, FileLock.Mode.EXCLUSIVE, 0, 99, 7, 1);

  @AutoClose private InProcessCluster cluster;

  @BeforeEach
  void create(@TempDir Path folder) {
    cluster = new InProcessCluster(folder);
  }

  private LeasingClient startAndMount(int level) {
    cluster.format(1, 0, level).startKnowing(new ServerId(1), level);
    return cluster.newMount();
  }

  private static InodeId lockNewFile(LeasingClient mount) {
    InodeId file = mount.plain().create("locked");
    assertThat(mount.plain().mutate(new Mutation.SetLock(file, EXCLUSIVE)).errno())
        .isEqualTo(Errno.OK);
    return file;
  }

  @Test
  void sessionEndsAtTheTimeoutBeforeTheFeatureLevel() {
    cluster.sessionTimeout(Duration.ofSeconds(2));
    LeasingClient holder = startAndMount(Level.LEASES);
    InodeId file = lockNewFile(holder);
    LeasingClient other = cluster.newMount();
    Query find = new Query.FindLock(other.session(), file, EXCLUSIVE);
    Polling.until(
        Duration.ofMinutes(1), () -> other.plain().query(find).equals(new Answer.Lock(null)));
    assertThatThrownBy(holder::keepAlive)
        .isInstanceOfSatisfying(
            FsException.class, e -> assertThat(e.errno()).isEqualTo(Errno.ESTALE));
  }

  @Test
  void delegationIsDeclinedBeforeItsFeatureLevel() {
    LeasingClient holder = startAndMount(Level.DATA_SERVICES);
    var acquire = new DelegationChange.Acquire(lockNewFile(holder), 1, List.of(EXCLUSIVE));
    assertThat(holder.mutate(new Mutation.Delegation(acquire)).outcome().errno())
        .isEqualTo(Errno.EAGAIN);
  }
}
