package io.distfs.client.vfs;

import static org.assertj.core.api.Assertions.assertThat;

import io.distfs.client.fake.FakeCluster;
import io.distfs.client.fake.HurriedClock;
import io.distfs.rules.inode.CacheView;
import io.distfs.shared.error.Errno;
import io.distfs.shared.fs.AccessListNames;
import io.distfs.shared.fs.AttributeChange;
import io.distfs.shared.fs.Attributes;
import io.distfs.shared.fs.ByteString;
import io.distfs.shared.fs.Credentials;
import io.distfs.shared.fs.FileName;
import io.distfs.shared.fs.InodeFlags;
import io.distfs.shared.fs.NewMode;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.libc.OpenFlags;
import io.distfs.shared.message.Command;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Flags, xattrs and default ACLs of a directory do not turn write-behind off. */
final class BatchedCreatesTest {
  private static final Credentials WHO = Credentials.ROOT;
  private static final ByteString TAG = ByteString.of("user.tag");
  private static final byte[] DATA = TestClient.random(1, 4096);

  /** u::rwx,u:7:rwx,g::r-x,m::rwx,o::r-- */
  private static final ByteString NAMED_ACL =
      acl(
          "01000700ffffffff",
          "0200070007000000",
          "04000500ffffffff",
          "10000700ffffffff",
          "20000400ffffffff");

  /** u::rwx,g::---,o::--- */
  private static final ByteString MINIMAL_ACL =
      acl("01000700ffffffff", "04000000ffffffff", "20000000ffffffff");

  private final FakeCluster cluster = new FakeCluster(1);
  private final TestClient client = new TestClient(cluster, new HurriedClock(), 32 << 20);
  private final TestClient other = TestClient.library(cluster, new HurriedClock(), 4 << 20);
  private final Vfs vfs = client.vfs;

  enum Directory {
    PLAIN,
    NO_DUMP,
    APPEND_ONLY,
    XATTR,
    MINIMAL_DEFAULT_ACL,
    NAMED_DEFAULT_ACL
  }

  private static ByteString acl(String... entries) {
    return ByteString.wrap(HexFormat.of().parseHex("02000000" + String.join("", entries)));
  }

  @BeforeEach
  void lease() {
    cluster.spareBytes(1L << 40);
  }

  @AfterEach
  void close() {
    cluster.faults = _ -> FakeCluster.Fault.NONE;
    client.close();
    other.close();
  }

  @ParameterizedTest
  @EnumSource
  void unpackingATreeWaitsForNoCommit(Directory kind) {
    prepare(kind);
    cluster.faults =
        sent -> sent instanceof Command ? FakeCluster.Fault.LOSE_REQUEST : FakeCluster.Fault.NONE;

    InodeId below =
        vfs.makeNode(InodeId.ROOT, FileName.of("d"), NewMode.of(040755), 0, WHO).inode();
    List<InodeId> made = List.of(below, unpack(InodeId.ROOT, "f"), unpack(below, "g"));
    List<InodeState> predicted = made.stream().map(inode -> InodeState.of(vfs, inode)).toList();

    cluster.faults = _ -> FakeCluster.Fault.NONE;
    vfs.syncAll();
    assertThat(made).map(inode -> InodeState.of(other.vfs, inode)).isEqualTo(predicted);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aChangedDefaultAclAppliesToTheNextCreates(boolean byOtherClient) {
    prepare(Directory.NAMED_DEFAULT_ACL);
    other.takeLeases(_ -> {});

    (byOtherClient ? other : client)
        .vfs.setXattr(InodeId.ROOT, AccessListNames.DEFAULT, MINIMAL_ACL, 0, WHO);

    for (String name : List.of("a", "b", "c")) {
      TestClient.assertErrno(Errno.ENOENT, () -> client.lookup(name));
      vfs.release(client.create(name));
      assertThat(client.lookup(name).permissions()).isEqualTo(0600);
      assertThat(vfs.listXattrs(client.lookup(name).inode())).isEmpty();
    }
  }

  @Test
  void anXattrSetLaterJoinsTheInheritedOnesAndChownRemovesACapability() {
    prepare(Directory.NAMED_DEFAULT_ACL);
    InodeId file = unpack(InodeId.ROOT, "f");

    vfs.setXattr(file, CacheView.CAPABILITY, TAG, 0, WHO);
    assertThat(InodeState.of(vfs, file).xattrs)
        .containsOnlyKeys(AccessListNames.ACCESS, CacheView.CAPABILITY);

    vfs.setAttributes(file, AttributeChange.ofOwner(8, 8), WHO);
    TestClient.assertErrno(Errno.ENODATA, () -> vfs.getXattr(file, CacheView.CAPABILITY));
  }

  @Test
  void protectedDirectoriesStillRefuse() {
    prepare(Directory.APPEND_ONLY);
    TestClient.assertErrno(Errno.EPERM, () -> vfs.unlink(InodeId.ROOT, FileName.of("second"), WHO));

    vfs.setFlags(InodeId.ROOT, InodeFlags.IMMUTABLE, WHO);
    TestClient.assertErrno(Errno.ENOENT, () -> client.lookup("f"));
    TestClient.assertErrno(Errno.EPERM, () -> client.create("f"));
  }

  /** The first create brings the write lease, and the second caches the default ACL. */
  private void prepare(Directory kind) {
    InodeId root = InodeId.ROOT;
    switch (kind) {
      case PLAIN -> {}
      case NO_DUMP -> vfs.setFlags(root, InodeFlags.NO_DUMP, WHO);
      case APPEND_ONLY -> vfs.setFlags(root, InodeFlags.APPEND_ONLY, WHO);
      case XATTR -> vfs.setXattr(root, TAG, TAG, 0, WHO);
      case MINIMAL_DEFAULT_ACL -> vfs.setXattr(root, AccessListNames.DEFAULT, MINIMAL_ACL, 0, WHO);
      case NAMED_DEFAULT_ACL -> vfs.setXattr(root, AccessListNames.DEFAULT, NAMED_ACL, 0, WHO);
    }
    InodeId _ = unpack(root, "first");
    assertThat(client.names(root)).containsExactly("first");
    InodeId _ = unpack(root, "second");
    vfs.syncAll();
  }

  /** The calls that tar and the kernel make for one file, and a truncation. */
  private InodeId unpack(InodeId directory, String name) {
    Vfs.OpenFile file =
        vfs.create(directory, FileName.of(name), NewMode.of(0666), OpenFlags.O_WRONLY, WHO);
    InodeId inode = file.inode();
    TestClient.assertErrno(Errno.ENODATA, () -> vfs.getXattr(inode, CacheView.CAPABILITY));
    client.write(file, 0, DATA);
    vfs.setAttributes(inode, file, AttributeChange.ofSize(100), WHO);
    vfs.setAttributes(inode, AttributeChange.ofOwner(7, 7), WHO);
    vfs.setAttributes(inode, AttributeChange.ofMode(0640), WHO);
    vfs.flush(file);
    vfs.release(file);
    return inode;
  }

  private record InodeState(Attributes attributes, Map<ByteString, ByteString> xattrs) {
    static InodeState of(Vfs vfs, InodeId inode) {
      Map<ByteString, ByteString> xattrs = new HashMap<>();
      vfs.listXattrs(inode).forEach(name -> xattrs.put(name, vfs.getXattr(inode, name)));
      return new InodeState(vfs.getAttributes(inode), xattrs);
    }
  }
}
