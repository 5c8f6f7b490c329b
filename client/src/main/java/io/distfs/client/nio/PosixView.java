package io.distfs.client.nio;

import io.distfs.rules.inode.Permission;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.fs.AttributeChange;
import io.distfs.shared.fs.Attributes;
import io.distfs.shared.fs.FileType;
import io.distfs.shared.fs.Timestamp;
import io.distfs.shared.setting.SettingsOwner;
import java.io.IOException;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.GroupPrincipal;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.UserPrincipal;
import java.time.Instant;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The basic, owner and POSIX attributes of a path. Thread-safe; blocks.
 *
 * @param name of the view that was asked for
 */
record PosixView(String name, DistfsPath path, boolean followsLinks)
    implements PosixFileAttributeView {
  @Override
  public InodeAttributes readAttributes() throws IOException {
    return new InodeAttributes(tree().stat(path, followsLinks), path.getFileSystem());
  }

  @Override
  public UserPrincipal getOwner() throws IOException {
    return readAttributes().owner();
  }

  /** As on Linux, the time of creation cannot be set. */
  @Override
  public void setTimes(
      @Nullable FileTime modified, @Nullable FileTime accessed, @Nullable FileTime created)
      throws IOException {
    if (modified != null || accessed != null) {
      set(
          inode -> {
            tree()
                .permissions()
                .require(inode, Permission.READ); // the JDK's provider opens the file
            return AttributeChange.ofTimes(changeTo(accessed), changeTo(modified));
          });
    }
  }

  @Override
  public void setPermissions(Set<PosixFilePermission> permissions) throws IOException {
    int mode = InodeAttributes.modeOf(permissions);
    set(inode -> AttributeChange.ofMode(mode));
  }

  @Override
  public void setOwner(UserPrincipal owner) throws IOException {
    int uid = Principals.idOf(SettingsOwner.Kind.USER, owner);
    set(inode -> given(inode, uid, inode.gid(), AttributeChange.ofOwner(uid, null)));
  }

  @Override
  public void setGroup(GroupPrincipal group) throws IOException {
    int gid = Principals.idOf(SettingsOwner.Kind.GROUP, group);
    set(inode -> given(inode, inode.uid(), gid, AttributeChange.ofOwner(null, gid)));
  }

  private AttributeChange given(Attributes inode, int uid, int gid, AttributeChange change) {
    if (!tree().permissions().mayGive(inode, uid, gid)) {
      throw new FsException(
          Errno.EPERM,
          "only root can give a file to another user, or to a group that its owner is not in");
    }
    return change;
  }

  private void set(Function<Attributes, AttributeChange> change) throws IOException {
    tree()
        .change(
            path,
            followsLinks,
            entry -> {
              Attributes inode = entry.existing();
              AttributeChange wanted = change.apply(inode);
              if (wanted.mode() != null && inode.type() == FileType.SYMLINK) {
                throw new FsException(Errno.ELOOP, "a symbolic link has no permissions");
              }
              tree().permissions().requireOwner(inode);
              Attributes _ =
                  tree().vfs().setAttributes(inode.inode(), wanted, tree().credentials());
            });
  }

  private static AttributeChange.@Nullable TimeChange changeTo(@Nullable FileTime time) {
    if (time == null) {
      return null;
    }
    Instant instant = time.toInstant();
    return new AttributeChange.TimeChange.At(
        new Timestamp(instant.getEpochSecond(), instant.getNano()));
  }

  private Tree tree() {
    return path.getFileSystem().tree();
  }
}
