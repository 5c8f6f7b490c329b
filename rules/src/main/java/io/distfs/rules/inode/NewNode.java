package io.distfs.rules.inode;

import io.distfs.shared.fs.Attributes;
import io.distfs.shared.fs.Credentials;
import io.distfs.shared.fs.FileType;
import io.distfs.shared.fs.InodeFlags;
import io.distfs.shared.fs.Timestamp;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.message.Footprint;
import io.distfs.shared.message.Mutation;
import org.jspecify.annotations.Nullable;

/**
 * With what permissions and group a node is born, as {@code vfs_prepare_mode} and {@code
 * inode_init_owner} of Linux have it. Stateless.
 */
public final class NewNode {
  /** {@code st_size} of every directory. */
  public static final long DIRECTORY_BYTES = 4096;

  /** {@code st_nlink} of an empty directory: its name, and "." in it. */
  public static final int EMPTY_DIRECTORY_LINKS = 2;

  /** How many levels of directories a client nests without waiting for the servers. */
  public static final int LEVELS_AHEAD_MAX = 256;

  private static final int SET_GID = 02000;
  private static final int GROUP_EXECUTE = 0010;
  private static final int PERMISSIONS = 07777;
  private static final int DIRECTORY_PERMISSIONS = 01777;
  private static final int SYMLINK_PERMISSIONS = 0777;

  private NewNode() {}

  /**
   * Permission bits, the umask not applied.
   *
   * @param wanted by whoever makes it
   * @param parentMode of the directory it is made in
   */
  public static int permissions(
      FileType type, int wanted, int parentMode, int parentGid, Credentials who) {
    boolean inSetGid = (parentMode & SET_GID) != 0;
    int bits = wanted & PERMISSIONS;
    return switch (type) {
      case SYMLINK -> SYMLINK_PERMISSIONS;
      case DIRECTORY -> (bits & DIRECTORY_PERMISSIONS) | (inSetGid ? SET_GID : 0);
      case REGULAR, FIFO, SOCKET, CHARACTER_DEVICE, BLOCK_DEVICE -> {
        int both = SET_GID | GROUP_EXECUTE;
        boolean foreign = inSetGid && !who.inGroupOrRoot(parentGid);
        yield foreign && (bits & both) == both ? bits & ~SET_GID : bits;
      }
    };
  }

  /** Its group. */
  public static int group(int parentMode, int parentGid, Credentials who) {
    return (parentMode & SET_GID) != 0 ? parentGid : who.gid();
  }

  /** The flags that it inherits. */
  public static int flags(int parentFlags) {
    return parentFlags & InodeFlags.INHERITED;
  }

  /** The effect of a create whose name is free, with the given inode id. */
  static Effect created(
      Mutation.MakeNode make,
      InodeId inode,
      Attributes parent,
      @Nullable AccessList parentDefault,
      Timestamp now) {
    FileType type = FileType.ofMode(make.mode());
    int permissions =
        permissions(type, make.mode(), parent.mode(), parent.gid(), make.credentials());
    Inheritance inherited =
        Inheritance.of(type.modeBits() | permissions, make.umask(), parentDefault);
    boolean isDirectory = type == FileType.DIRECTORY;
    Attributes node =
        new Attributes(
            inode,
            inherited.mode(),
            isDirectory ? EMPTY_DIRECTORY_LINKS : 1,
            make.credentials().uid(),
            group(parent.mode(), parent.gid(), make.credentials()),
            0,
            isDirectory ? DIRECTORY_BYTES : make.target().length(),
            Attributes.Content.NONE,
            new Attributes.Times(now, now, now, now),
            1,
            inherited.xattrs().isEmpty(),
            flags(parent.flags()));
    return Effect.of(
        new Effect.Created(parent.inode(), node, inherited.xattrs()),
        new Effect.EntryAdded(new Footprint.Entry(parent.inode(), make.name()), node),
        new Effect.ParentChanged(TakenName.directory(parent, isDirectory ? -1 : 0, now)));
  }
}
