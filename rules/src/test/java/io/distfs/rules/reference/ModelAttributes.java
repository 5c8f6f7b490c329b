package io.distfs.rules.reference;

import io.distfs.shared.error.Errno;
import io.distfs.shared.fs.AttributeChange;
import io.distfs.shared.fs.ByteString;
import io.distfs.shared.fs.Credentials;
import io.distfs.shared.fs.FileType;
import io.distfs.shared.fs.Timestamp;
import io.distfs.shared.message.Mutation;
import io.distfs.shared.message.Result;
import org.jspecify.annotations.Nullable;

/** Attributes in the reference model: chmod(2), chown(2), truncate(2), utimensat(2). */
final class ModelAttributes {
  private final ReferenceModel model;

  ModelAttributes(ReferenceModel model) {
    this.model = model;
  }

  Result setAttributes(Mutation.SetAttributes wish) {
    ModelNode node = model.node(wish.inode());
    AttributeChange change = wish.change();
    Credentials who = wish.credentials();
    ModelFailure.unless(!change.ifNamed() || node.nlink > 0, Errno.ESTALE);
    checkChange(node, change, who);
    if (change.equals(new AttributeChange(null, null, null, null, null, null))) {
      return new Result.Changed(node.attributes());
    }
    checkFlags(node, change);
    Long size = change.size();
    if (size != null) {
      node.xattrs.remove(ModelXattrs.CAPABILITY);
      if (who.uid() != 0) {
        node.permissions &= (node.permissions & 0010) == 0 ? 03777 : 01777;
      }
      int to = Math.toIntExact(size);
      new ModelFiles(model).clear(node, to, node.cells.length);
      if (to <= node.cells.length) {
        node.reserved.clear(to, Integer.MAX_VALUE);
      }
      node.resize(to);
      node.mtime = model.now();
      node.contentVersion++;
    }
    boolean member = who.uid() == 0 || who.inGroup(node.gid);
    if ((change.uid() != null || change.gid() != null) && !node.isDirectory()) {
      boolean keepsSetGid = (node.permissions & 0010) == 0 && member;
      node.permissions &= keepsSetGid ? 03777 : 01777;
      node.xattrs.remove(ModelXattrs.CAPABILITY);
    }
    Integer uid = change.uid();
    if (uid != null) {
      node.uid = uid;
    }
    Integer gid = change.gid();
    if (gid != null) {
      node.gid = gid;
    }
    Integer mode = change.mode();
    if (mode != null) {
      boolean mayGiveGroup = who.uid() == 0 || who.inGroup(node.gid);
      node.permissions = mode & (mayGiveGroup ? 07777 : 05777);
      ByteString stored = node.xattrs.get(ModelXattrs.ACCESS);
      if (stored != null) {
        ModelAccessList list = ModelAccessList.read(stored);
        list.chmod(mode);
        node.xattrs.put(ModelXattrs.ACCESS, list.bytes());
      }
    }
    node.atime = time(change.atime(), node.atime);
    node.mtime = time(change.mtime(), node.mtime);
    model.changed(node);
    return new Result.Changed(node.attributes());
  }

  /** touch(1) without a time is for appenders too; what is open may be cut as it was before. */
  private static void checkFlags(ModelNode node, AttributeChange change) {
    boolean owns = change.mode() != null || change.uid() != null || change.gid() != null;
    boolean givesTimes =
        change.atime() instanceof AttributeChange.TimeChange.At
            || change.mtime() instanceof AttributeChange.TimeChange.At;
    boolean touches = change.atime() != null && change.mtime() != null;
    boolean harmless = change.size() == null ? touches : !change.ifNamed();
    if (owns || givesTimes || !harmless) {
      node.requireChangeable(false);
    } else if (change.size() == null) {
      node.requireChangeable(true);
    }
  }

  private static void checkChange(ModelNode node, AttributeChange change, Credentials who) {
    Long size = change.size();
    if (size != null) {
      ModelFailure.unless(!node.isDirectory(), Errno.EISDIR);
      ModelFailure.unless(node.type == FileType.REGULAR && size >= 0, Errno.EINVAL);
    }
    if (who.uid() != 0) {
      boolean owner = who.uid() == node.uid;
      Integer uid = change.uid();
      Integer gid = change.gid();
      ModelFailure.unless(uid == null || (owner && uid == node.uid), Errno.EPERM);
      ModelFailure.unless(
          gid == null || (owner && (gid == node.gid || who.inGroup(gid))), Errno.EPERM);
      ModelFailure.unless(change.mode() == null || owner, Errno.EPERM);
      boolean bothNow =
          change.atime() instanceof AttributeChange.TimeChange.Now
              && change.mtime() instanceof AttributeChange.TimeChange.Now;
      boolean none = change.atime() == null && change.mtime() == null;
      boolean oneNowBesideSize =
          size != null
              && !(change.atime() instanceof AttributeChange.TimeChange.At)
              && !(change.mtime() instanceof AttributeChange.TimeChange.At);
      // The link's mode is judged before the times, as the kernel's notify_change does.
      boolean linkMode = change.mode() != null && node.type == FileType.SYMLINK;
      ModelFailure.unless(!linkMode, Errno.EOPNOTSUPP);
      ModelFailure.unless(owner || none || bothNow || oneNowBesideSize, Errno.EPERM);
    }
    boolean linkMode = change.mode() != null && node.type == FileType.SYMLINK;
    ModelFailure.unless(!linkMode, Errno.EOPNOTSUPP);
  }

  private Timestamp time(AttributeChange.@Nullable TimeChange change, Timestamp old) {
    if (change == null) {
      return old;
    }
    return change instanceof AttributeChange.TimeChange.At at ? at.time() : model.now();
  }

  Result setFlags(Mutation.SetFlags wish) {
    ModelFailure.unless((wish.flags() & ~240) == 0, Errno.EOPNOTSUPP);
    ModelNode node = model.node(wish.inode());
    ModelFailure.unless(node.isDirectory() || node.type == FileType.REGULAR, Errno.EOPNOTSUPP);
    int uid = wish.credentials().uid();
    boolean protectionStays = (node.flags & 48) == (wish.flags() & 48);
    ModelFailure.unless(uid == 0 || (protectionStays && uid == node.uid), Errno.EPERM);
    boolean immutable = (node.flags & 16) != 0 && (wish.flags() & 16) != 0;
    ModelFailure.unless(!immutable || node.flags == wish.flags(), Errno.EPERM);
    node.flags = wish.flags();
    model.changed(node);
    return new Result.Changed(node.attributes());
  }

  Result dropPrivileges(Mutation.DropPrivileges wish) {
    ModelNode node = model.node(wish.inode());
    if (node.type == FileType.REGULAR) {
      Credentials writer = wish.writer();
      boolean foreign = writer != null && !writer.isRoot() && !writer.inGroup(node.gid);
      boolean program = (node.permissions & 0010) != 0;
      int kept = node.permissions & (program || foreign ? 01777 : 03777);
      if (node.xattrs.containsKey(ModelXattrs.CAPABILITY) || kept != node.permissions) {
        node.requireChangeable(false);
        node.xattrs.remove(ModelXattrs.CAPABILITY);
        node.permissions = kept;
        model.changed(node);
      }
    }
    return new Result.Changed(node.attributes());
  }

  /** lazytime: only atime, only forward. */
  Result noteReads(Mutation.NoteReads wish) {
    for (Mutation.NoteReads.Read read : wish.reads()) {
      ModelNode node = model.nodes.get(read.inode());
      if (node != null && node.atime.compareTo(read.atime()) < 0) {
        node.atime = read.atime();
      }
    }
    return new Result.None();
  }
}
