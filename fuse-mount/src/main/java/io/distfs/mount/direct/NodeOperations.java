package io.distfs.mount.direct;

import static io.distfs.mount.direct.KernelStructs.BATCH_FORGET_IN;
import static io.distfs.mount.direct.KernelStructs.FORGET_IN;
import static io.distfs.mount.direct.KernelStructs.FORGET_ONE;
import static io.distfs.mount.direct.KernelStructs.SETATTR_IN;
import static io.distfs.mount.direct.KernelStructs.at;

import io.distfs.client.vfs.Vfs;
import io.distfs.client.vfs.Vfs.OpenFile;
import io.distfs.mount.adapter.DirectoryNodes;
import io.distfs.mount.adapter.FailedLookups;
import io.distfs.mount.adapter.HandleTable;
import io.distfs.mount.adapter.SetattrRequest;
import io.distfs.mount.pagecache.KernelFiles;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.fs.AttributeChange;
import io.distfs.shared.fs.AttributeChange.TimeChange;
import io.distfs.shared.fs.Attributes;
import io.distfs.shared.fs.Credentials;
import io.distfs.shared.fs.FileName;
import io.distfs.shared.fs.Timestamp;
import io.distfs.shared.id.InodeId;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** lookup, forget, getattr, statx, setattr, readlink and statfs. Thread-safe. */
final class NodeOperations {
  private static final Logger LOG = LoggerFactory.getLogger(NodeOperations.class);

  // The FATTR_ bits of linux/fuse.h that libfuse does not pass on.
  private static final int OPEN_FILE = 1 << 6;
  private static final int KILL_SUIDGID = 1 << 11;

  private static final int MODE_SETGID = 02000;

  private static final long FORGET_COUNT = at(FORGET_IN, "nlookup");
  private static final long BATCH_FORGET_COUNT = at(BATCH_FORGET_IN, "count");
  private static final long FORGET_ONE_NODE = at(FORGET_ONE, "nodeid");
  private static final long FORGET_ONE_COUNT = at(FORGET_ONE, "nlookup");
  private static final long SETATTR_VALID = at(SETATTR_IN, "valid");
  private static final long SETATTR_HANDLE = at(SETATTR_IN, "fh");
  private static final long SETATTR_MODE = at(SETATTR_IN, "mode");
  private static final long SETATTR_UID = at(SETATTR_IN, "uid");
  private static final long SETATTR_GID = at(SETATTR_IN, "gid");
  private static final long SETATTR_SIZE = at(SETATTR_IN, "size");
  private static final long SETATTR_ATIME = at(SETATTR_IN, "atime");
  private static final long SETATTR_ATIME_NANOS = at(SETATTR_IN, "atimensec");
  private static final long SETATTR_MTIME = at(SETATTR_IN, "mtime");
  private static final long SETATTR_MTIME_NANOS = at(SETATTR_IN, "mtimensec");

  private final Vfs vfs;
  private final Replies replies;
  private final KernelFiles kernel;
  private final HeldLookups lookups;
  private final DirectoryNodes directories;
  private final HandleTable<OpenFile> files;
  private final NamelessInodes nameless;
  private final SetIdCallers callers;
  private final RefusedCreates refusedCreates;
  private final UnansweredLookups unanswered = new UnansweredLookups(System::nanoTime);

  /** Whether the kernel leaves it to the filesystem to take set-id bits from a changed file. */
  private final boolean dropsPrivileges;

  NodeOperations(
      Vfs vfs,
      Replies replies,
      Dispatcher.Parts parts,
      HandleTable<OpenFile> files,
      NamelessInodes nameless) {
    this.dropsPrivileges = parts.negotiation().has(Feature.HANDLE_KILLPRIV_V2);
    this.callers = new SetIdCallers(vfs, parts.negotiation());
    this.nameless = nameless;
    this.files = files;
    this.vfs = vfs;
    this.refusedCreates = parts.refusedCreates();
    this.replies = replies;
    this.kernel = parts.kernel();
    this.lookups = parts.lookups();
    this.directories = parts.directories();
  }

  void lookup(Exchange exchange) {
    InodeId parent = exchange.node();
    byte[] bytes = exchange.stringAt(0);
    if (FileName.isDots(bytes)) {
      boolean isSelf = bytes.length == 1 || parent.equals(exchange.nodes().root());
      replies.byHandle(exchange, isSelf ? byNumber(parent) : vfs.parentOf(parent));
      return;
    }
    FileName name = FileName.of(bytes);
    Attributes raced = refusedCreates.take(exchange, name);
    if (raced != null) {
      replies.doubtful(exchange, raced);
      return;
    }
    if (vfs.isKnownAbsent(parent, name)) {
      replies.absent(exchange);
      return;
    }
    if (replies.unleasedDirectory(exchange, name)) {
      return;
    }
    Attributes found;
    try {
      found = vfs.lookup(parent, name);
    } catch (FsException e) {
      if (e.errno() == Errno.ENOENT) {
        replies.absent(exchange);
        return;
      }
      if (FailedLookups.isJudged(e)) {
        throw e;
      }
      Attributes last = vfs.lastKnown(parent, name);
      if (last == null) {
        throw FailedLookups.unjudged(vfs, parent, name, e);
      }
      LOG.warn("{}; what is mounted there stays", e.getMessage());
      unanswered.add(last.inode());
      replies.doubtful(exchange, last);
      return;
    }
    replies.entry(exchange, name, found);
  }

  /**
   * For who may not use the mount. The kernel would take EACCES for the end of a name it knows; to
   * tell it where the name leads would let the caller into what is mounted there.
   */
  void refuseLookup(Exchange exchange) {
    byte[] name = exchange.stringAt(0);
    FsException refusal =
        new FsException(Errno.EACCES, "refused a name to uid " + exchange.uid() + " by allow_root");
    throw FileName.isDots(name)
        ? refusal
        : FailedLookups.unjudged(vfs, exchange.node(), FileName.of(name), refusal);
  }

  /**
   * "." of any inode, by FUSE_EXPORT_SUPPORT: the kernel has a file handle and has dropped its
   * inode. So no descriptor here keeps it, and one without a name is on its way out.
   */
  private Attributes byNumber(InodeId inode) {
    Attributes found = vfs.getAttributes(inode);
    if (found.nlink() == 0) {
      throw new FsException(Errno.ESTALE, "inode " + inode + " is unlinked");
    }
    return found;
  }

  /** Not answered. */
  void forget(Exchange exchange) {
    forget(exchange.nodeId(), exchange.longAt(FORGET_COUNT));
  }

  private void forget(long node, long count) {
    lookups.forgotten(count);
    directories.forgotten(node, count);
    nameless.forgotten(directories.ids().inode(node));
  }

  /** Not answered. */
  void forgetMany(Exchange exchange) {
    int count = exchange.intAt(BATCH_FORGET_COUNT);
    long offset = BATCH_FORGET_IN.byteSize();
    long end = exchange.bodyBytes();
    for (int i = 0; i < count && offset + FORGET_ONE.byteSize() <= end; i++) {
      forget(exchange.longAt(offset + FORGET_ONE_NODE), exchange.longAt(offset + FORGET_ONE_COUNT));
      offset += FORGET_ONE.byteSize();
    }
  }

  void getAttributes(Exchange exchange) {
    unanswered.requireAnswered(exchange.node());
    replies.attributes(exchange, vfs.getAttributes(exchange.node()));
  }

  /** statx(2) where more than stat(2) is asked for: the time of birth. */
  void statx(Exchange exchange) {
    unanswered.requireAnswered(exchange.node());
    StatxReply.send(exchange, vfs.getAttributes(exchange.node()), replies);
  }

  void setAttributes(Exchange exchange) {
    int valid = exchange.intAt(SETATTR_VALID);
    AttributeChange change = request(exchange, valid).change();
    OpenFile through = has(valid, OPEN_FILE) ? files.get(exchange.longAt(SETATTR_HANDLE)) : null;
    if (has(valid, KILL_SUIDGID)) {
      dropPrivileges(exchange);
    }
    if (!dropsPrivileges
        && change.mode() != null
        && LostPrivileges.isMeantBy(
            change, vfs.getAttributes(exchange.node()), exchange.caller())) {
      dropPrivileges(exchange);
      AttributeChange rest = LostPrivileges.without(change);
      if (rest == null) {
        getAttributes(exchange);
        return;
      }
      change = rest;
    }
    setAttributes(exchange, through, change);
  }

  private void dropPrivileges(Exchange exchange) {
    InodeId inode = exchange.node();
    boolean _ = vfs.dropPrivileges(inode, callers.writer(exchange, inode));
  }

  private void setAttributes(
      Exchange exchange, @Nullable OpenFile through, AttributeChange change) {
    InodeId inode = exchange.node();
    boolean owns = change.uid() != null || change.gid() != null;
    boolean sets = change.mode() != null || change.atime() != null || change.mtime() != null;
    Supplier<Attributes> call =
        () ->
            CapableCaller.change(
                exchange,
                judged(exchange, change),
                (owns ? CapableCaller.CHOWN : 0) | (sets ? CapableCaller.FOWNER : 0),
                () -> List.of(vfs.getAttributes(inode)),
                who ->
                    through == null && change.size() != null
                        ? nameless.truncate(exchange, change, who)
                        : vfs.setAttributes(inode, through, change, who));
    kernel.setAttributes(
        inode, exchange.pid(), change, call, after -> replies.attributes(exchange, after));
  }

  /**
   * The caller, with the groups that decide who may be given a file and whether S_ISGID stays.
   * Where they cannot be read, or CAP_FSETID takes their place, the kernel's judgement counts: it
   * lets nobody give to a foreign group, and has taken the bit out of the mode where it must go.
   */
  private Credentials judged(Exchange exchange, AttributeChange change) {
    Integer mode = change.mode();
    Integer given = change.gid();
    if (mode == null && given == null) {
      return exchange.caller();
    }
    Credentials caller = exchange.callerWithGroups();
    if (exchange.isRemapped()) {
      return caller;
    }
    boolean isUnseen = exchange.pid() == 0; // in another pid namespace
    if (isUnseen && given != null) {
      return new Credentials(caller.uid(), caller.gid(), List.of(given));
    }
    if (mode == null || (mode & MODE_SETGID) == 0 || caller.isRoot()) {
      return caller;
    }
    Attributes known = vfs.getAttributes(exchange.node());
    boolean isVouchedFor =
        !caller.inGroup(known.gid())
            && (isUnseen
                || CapableCaller.has(exchange.pid(), CapableCaller.FSETID, () -> List.of(known)));
    return isVouchedFor
        ? new Credentials(caller.uid(), caller.gid(), List.of(known.gid()))
        : caller;
  }

  void readLink(Exchange exchange) {
    byte[] target = vfs.readLink(exchange.node()).toByteArray();
    exchange.bodyRoom(target.length).put(target);
    boolean _ = exchange.reply(target.length);
  }

  void statistics(Exchange exchange) {
    replies.statistics(exchange, vfs.statistics(exchange.node()));
  }

  private static SetattrRequest request(Exchange exchange, int valid) {
    return new SetattrRequest(
        valid,
        exchange.intAt(SETATTR_MODE),
        exchange.intAt(SETATTR_UID),
        exchange.intAt(SETATTR_GID),
        exchange.longAt(SETATTR_SIZE),
        time(exchange, SETATTR_ATIME, SETATTR_ATIME_NANOS),
        time(exchange, SETATTR_MTIME, SETATTR_MTIME_NANOS));
  }

  private static TimeChange time(Exchange exchange, long seconds, long nanos) {
    return new TimeChange.At(new Timestamp(exchange.longAt(seconds), exchange.intAt(nanos)));
  }

  private static boolean has(int valid, int bit) {
    return (valid & bit) != 0;
  }
}
