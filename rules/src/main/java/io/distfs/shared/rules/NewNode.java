package io.distfs.shared.rules;

import io.distfs.shared.fs.Attributes;
import io.distfs.shared.fs.Credentials;
import io.distfs.shared.fs.FileType;
import io.distfs.shared.fs.Timestamp;
import io.distfs.shared.message.Mutation;
import io.distfs.shared.message.Result;

/**
 * With what permissions and group a node is born, as {@code vfs_prepare_mode} and {@code
 * inode_init_owner} of Linux have it. Stateless.
 */
public final class NewNode {
  /** {@code st_size} of every directory. */
  public static final long DIRECTORY_BYTES = 4096;

  /** {@code st_nlink} of an empty directory: its name, and "." in it. */
  public static final int EMPTY_DIRECTORY_LINKS = 2;

  private static final int SET_GID = 02000;
  private static final int GROUP_EXECUTE = 0010;
  private static final int PERMISSIONS = 07777;
  private static final int DIRECTORY_PERMISSIONS = 01777;
  private static final int SYMLINK_PERMISSIONS = 0777;
  private static final int UMASK = 0777;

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

  /**
   * What the servers will answer to a command that makes a node, at that time, in a directory
   * without flags and access lists where its name is free.
   */
  public static Result.Node made(Mutation.MakeNode wish, Attributes parent, Timestamp now) {
    return new Result.Node(node(wish, parent, now), after(wish, parent, now), true);
  }

  private static Attributes node(Mutation.MakeNode wish, Attributes parent, Timestamp now) {
    FileType type = FileType.ofMode(wish.mode());
    int permissions =
        permissions(type, wish.mode(), parent.mode(), parent.gid(), wish.credentials());
    int umask = type == FileType.SYMLINK ? 0 : wish.umask() & UMASK;
    boolean isDirectory = type == FileType.DIRECTORY;
    return new Attributes(
        wish.inode(),
        type.modeBits() | (permissions & ~umask),
        isDirectory ? EMPTY_DIRECTORY_LINKS : 1,
        wish.credentials().uid(),
        group(parent.mode(), parent.gid(), wish.credentials()),
        0,
        isDirectory ? DIRECTORY_BYTES : wish.target().length(),
        Attributes.Content.NONE,
        new Attributes.Times(now, now, now, now),
        1,
        true,
        0);
  }

  private static Attributes after(Mutation.MakeNode wish, Attributes parent, Timestamp now) {
    Attributes.Times times = parent.times();
    boolean isDirectory = FileType.ofMode(wish.mode()) == FileType.DIRECTORY;
    return parent.next(
        parent.nlink() + (isDirectory ? 1 : 0),
        new Attributes.Times(times.atime(), now, now, times.btime()));
  }
}
