package io.distfs.mount.jnr;

import io.distfs.client.vfs.Vfs;
import io.distfs.client.vfs.Vfs.OpenFile;
import io.distfs.mount.adapter.FailedLookups;
import io.distfs.mount.adapter.HandleTable;
import io.distfs.mount.adapter.SetattrRequest;
import io.distfs.mount.pagecache.KernelFiles;
import io.distfs.rules.inode.Permission;
import io.distfs.shared.error.FsException;
import io.distfs.shared.fs.AttributeChange;
import io.distfs.shared.fs.Attributes;
import io.distfs.shared.fs.Credentials;
import io.distfs.shared.fs.FileName;
import io.distfs.shared.id.InodeId;

/** lookup, getattr, setattr, readlink and statfs. Thread-safe. */
final class InodeOperations {
  private final Vfs vfs;
  private final Replies replies;
  private final KernelFiles kernel;
  private final Callers callers;
  private final AclChecks acls;
  private final HandleTable<OpenFile> files;

  InodeOperations(
      Vfs vfs, Replies replies, AclChecks acls, HandleTable<OpenFile> files, KernelFiles kernel) {
    this.kernel = kernel;
    this.files = files;
    this.vfs = vfs;
    this.replies = replies;
    this.callers = acls.callers();
    this.acls = acls;
  }

  void register(OperationTable table) {
    table.set(Operation.LOOKUP, this::lookup);
    table.set(Operation.GETATTR, this::getAttributes);
    table.set(Operation.SETATTR, this::setAttributes);
    table.set(Operation.READLINK, this::readLink);
    table.set(Operation.STATFS, this::statistics);
  }

  private void lookup(long request, long parent, long name) {
    replies.answering(
        request,
        "lookup",
        () -> replies.entry(request, found(request, new InodeId(parent), name(name))));
  }

  private Attributes found(long request, InodeId parent, FileName name) {
    try {
      acls.require(request, parent.value(), Permission.SEARCH);
      return vfs.lookup(parent, name);
    } catch (FsException e) {
      throw FailedLookups.isJudged(e) ? e : FailedLookups.unjudged(vfs, parent, name, e);
    }
  }

  private void getAttributes(long request, long inode, long fileInfo) {
    replies.answering(
        request,
        "getattr",
        () -> replies.attributes(request, vfs.getAttributes(new InodeId(inode))));
  }

  private void setAttributes(long request, long inode, long stat, long toSet, long fileInfo) {
    replies.answering(
        request,
        "setattr",
        () -> {
          OpenFile through = // of ftruncate(2)
              fileInfo == 0 ? null : files.get(FileInfoLayout.handle(fileInfo));
          AttributeChange change = change(stat, (int) toSet);
          if (through == null && (change.size() != null || change.mtime() != null)) {
            acls.require(request, inode, Permission.WRITE);
          }
          boolean judgedByGroups = change.mode() != null || change.gid() != null;
          Credentials caller = judgedByGroups ? callers.withGroups(request) : callers.of(request);
          InodeId id = new InodeId(inode);
          kernel.setAttributes(
              id,
              callers.thread(request),
              change,
              () -> vfs.setAttributes(id, through, change, caller),
              after -> replies.attributes(request, after));
        });
  }

  private void readLink(long request, long inode) {
    replies.answering(
        request,
        "readlink",
        () -> replies.target(request, vfs.readLink(new InodeId(inode)).toByteArray()));
  }

  private void statistics(long request, long inode) {
    replies.answering(
        request, "statfs", () -> replies.statistics(request, vfs.statistics(new InodeId(inode))));
  }

  private AttributeChange change(long stat, int toSet) {
    StatLayout layout = replies.stat();
    return new SetattrRequest(
            toSet,
            layout.mode(stat),
            layout.uid(stat),
            layout.gid(stat),
            layout.size(stat),
            layout.atime(stat),
            layout.mtime(stat))
        .change();
  }

  private static FileName name(long address) {
    return FileName.of(Memory.stringBytes(address));
  }
}
