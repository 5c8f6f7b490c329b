package io.distfs.client.vfs;

import static org.assertj.core.api.Assertions.assertThat;

import io.distfs.client.fake.FakeCluster;
import io.distfs.client.fake.HurriedClock;
import io.distfs.shared.error.Errno;
import io.distfs.shared.fs.AttributeChange;
import io.distfs.shared.fs.Attributes;
import io.distfs.shared.fs.ByteString;
import io.distfs.shared.fs.Credentials;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.message.Command;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Access lists as {@code cp -p} sets them, on a client with write leases. */
class ModeAsListTest {
  private static final ByteString ACCESS = ByteString.of("system.posix_acl_access");
  private static final ByteString DEFAULT = ByteString.of("system.posix_acl_default");
  private static final String OWNER_RW = "01000600ffffffff";
  private static final String GROUP_R = "04000400ffffffff";
  private static final String OTHER_X = "20000100ffffffff";
  private static final ByteString PLAIN = list(OWNER_RW + GROUP_R + OTHER_X);
  private static final Credentials WHO = Credentials.ROOT;

  private final FakeCluster cluster = new FakeCluster(1);
  private final TestClient client = new TestClient(cluster, new HurriedClock(), 4 << 20);
  private final Vfs vfs = client.vfs;

  private static ByteString list(String entries) {
    return ByteString.wrap(HexFormat.of().parseHex("02000000" + entries));
  }

  @BeforeEach
  void lease() {}

  @AfterEach
  void close() {
    cluster.faults = _ -> FakeCluster.Fault.NONE;
    client.close();
  }

  private InodeId file(int mode) {
    Vfs.OpenFile file = client.create("f");
    vfs.release(file);
    vfs.setAttributes(file.inode(), AttributeChange.ofMode(mode), WHO);
    return file.inode();
  }

  private Attributes committed(InodeId inode) {
    cluster.faults = _ -> FakeCluster.Fault.NONE;
    vfs.syncDirectory(InodeId.ROOT);
    return cluster.attributes(inode);
  }

  @Test
  void aListThatIsOnlyAModeWaitsForNoServer() {
    InodeId file = file(01600);
    cluster.faults =
        sent -> sent instanceof Command ? FakeCluster.Fault.LOSE_REQUEST : FakeCluster.Fault.NONE;
    vfs.setXattr(file, ACCESS, PLAIN, 0, WHO);
    Attributes told = vfs.getAttributes(file);
    assertThat(told.mode() & 07777).isEqualTo(01641);
    vfs.setXattr(file, ACCESS, PLAIN, 0, WHO);
    vfs.removeXattr(file, ACCESS, WHO);
    vfs.removeXattr(file, DEFAULT, WHO);
    assertThat(vfs.getAttributes(file)).as("these change nothing").isEqualTo(told);
    assertThat(committed(file)).isEqualTo(told);
  }

  @Test
  void itTakesThePlaceOfAListThatSaysMore() {
    InodeId file = file(0600);
    String userAndMask = OWNER_RW + "0200040007000000" + GROUP_R + "10000400ffffffff" + OTHER_X;
    vfs.setXattr(file, ACCESS, list(userAndMask), 0, WHO);
    assertThat(vfs.listXattrs(file)).containsExactly(ACCESS);
    vfs.setXattr(file, ACCESS, PLAIN, 0, WHO);
    assertThat(vfs.listXattrs(file)).isEmpty();
    assertThat(committed(file).bare()).isTrue();
  }

  @Test
  void whatTheServersRefuseIsRefused() {
    InodeId file = file(0641);
    Credentials stranger = new Credentials(7, 7, List.of());
    TestClient.assertErrno(Errno.EPERM, () -> vfs.setXattr(file, ACCESS, PLAIN, 0, stranger));
    TestClient.assertErrno(Errno.EPERM, () -> vfs.removeXattr(file, ACCESS, stranger));
    TestClient.assertErrno(Errno.EACCES, () -> vfs.setXattr(file, DEFAULT, PLAIN, 0, WHO));
    for (String entries :
        List.of(GROUP_R + OWNER_RW + OTHER_X, OWNER_RW + GROUP_R + "20000800ffffffff")) {
      TestClient.assertErrno(Errno.EINVAL, () -> vfs.setXattr(file, ACCESS, list(entries), 0, WHO));
    }
    assertThat(committed(file).mode() & 07777).isEqualTo(0641);
  }
}
