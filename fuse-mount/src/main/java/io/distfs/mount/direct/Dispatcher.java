package io.distfs.mount.direct;

import static io.distfs.mount.direct.KernelStructs.INTERRUPT_IN;
import static io.distfs.mount.direct.KernelStructs.at;

import io.distfs.client.call.CompoundCall;
import io.distfs.client.journal.ReplayRecord.Applied;
import io.distfs.client.journal.StateRecord;
import io.distfs.client.vfs.ResumableClient;
import io.distfs.client.vfs.Vfs;
import io.distfs.client.vfs.Vfs.OpenFile;
import io.distfs.mount.adapter.DirectoryNodes;
import io.distfs.mount.adapter.FuseSettings;
import io.distfs.mount.adapter.HandleTable;
import io.distfs.mount.adapter.KilledCallers;
import io.distfs.mount.pagecache.Beliefs;
import io.distfs.mount.pagecache.KernelFiles;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.key.UserMapping;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Has each request carried out by who knows how; an exception becomes the answer. Thread-safe. */
final class Dispatcher implements Workers.Dispatch {
  private static final long INTERRUPT_UNIQUE = at(INTERRUPT_IN, "unique");

  private final HandleTable<OpenFile> open;
  private final Handles handles;
  private final ResentOutcomes resent;
  private final KernelFiles kernel;
  private final NodeOperations nodes;
  private final NameOperations names;
  private final FileOperations files;
  private final SyncOperations syncs;
  private final DirectoryOperations directories;
  private final XattrOperations xattrs;
  private final IoctlOperations ioctls;
  private final LockOperations locks;
  private final LockWaits waits;
  private final KilledCallers killed;
  private final UserFilter users;
  private final UserMapping mapping;
  private final MappedAccess mapped;
  private final DirectoryNodes directoryNodes;

  /**
   * What requests beside the Vfs need.
   *
   * @param lookups what the kernel holds
   * @param waits callers waiting for locks
   * @param users who may use the mount
   * @param notifications what the kernel is told unasked
   * @param kernel what it caches of files
   */
  record Parts(
      Negotiation negotiation,
      HeldLookups lookups,
      LockWaits waits,
      KilledCallers killed,
      UserFilter users,
      Notifications notifications,
      KernelFiles kernel,
      RefusedCreates refusedCreates,
      DirectoryNodes directories,
      Handles handles,
      ResentOutcomes resent) {}

  Dispatcher(Vfs vfs, FuseSettings settings, SyncOperations syncs, Parts parts) {
    this.syncs = syncs;
    this.handles = parts.handles();
    this.resent = parts.resent();
    this.kernel = parts.kernel();
    this.open = handles.files();
    Beliefs beliefs = parts.kernel().beliefs(parts.directories());
    Replies replies = new Replies(beliefs, parts.lookups(), parts.directories(), vfs::inodeNumber);
    NamelessInodes nameless =
        new NamelessInodes(vfs, parts.kernel(), parts.notifications(), System::nanoTime);
    vfs.onNameless(nameless);
    this.nodes = new NodeOperations(vfs, replies, parts, open, nameless);
    this.names =
        new NameOperations(
            vfs, replies, new SetIdCallers(vfs, parts.negotiation()), parts.directories());
    this.files = new FileOperations(vfs, replies, parts, nameless);
    this.directories = new DirectoryOperations(vfs, replies, parts.lookups(), handles);
    this.xattrs = new XattrOperations(vfs, parts.negotiation(), settings.mapping());
    this.mapping = settings.mapping();
    this.mapped = new MappedAccess(vfs, settings.mapping(), parts.negotiation());
    this.ioctls = new IoctlOperations(vfs, parts.kernel());
    this.waits = parts.waits();
    this.locks = new LockOperations(vfs, open, waits);
    this.killed = parts.killed();
    this.users = parts.users();
    this.directoryNodes = parts.directories();
  }

  @Override
  public void handle(Exchange exchange) {
    directoryNodes.requested(exchange.pid(), exchange.nodeId());
    try {
      if (!users.admits(exchange, this::isOpen)) {
        refuse(exchange);
        return;
      }
      CompoundCall.run(ResentRequests.original(exchange.unique()), () -> serve(exchange));
    } catch (FsException e) {
      handles.fail(exchange, e);
    }
  }

  private void serve(Exchange exchange) {
    exchange.mapCallers(mapping);
    Applied applied = ResentRequests.isResent(exchange.unique()) ? admitResent(exchange) : null;
    if (applied != null) {
      complete(exchange, applied.inode());
      return;
    }
    if (mapping.isMapping()) {
      mapped.check(exchange);
    }
    dispatch(exchange);
  }

  /** Continues with a predecessor's handles. */
  void inherit(ResumableClient.Reopened reopened) {
    handles.inherit(reopened);
    resent.inherit(reopened.left());
    reopened.files().values().forEach(kernel::inherit);
    reopened.left().all(StateRecord.DirectoryNode.class).forEach(directoryNodes::inherit);
  }

  private @Nullable Applied admitResent(Exchange exchange) {
    switch (handles.takeOpenedBy(exchange.unique())) {
      case StateRecord.FileHandle file -> files.release(file.handle());
      case StateRecord.DirectoryHandle directory -> directories.release(directory.handle());
      case null, default -> {}
    }
    return resent.find(exchange);
  }

  /** Responds to a request whose change a dead daemon has made. */
  private void complete(Exchange exchange, @Nullable InodeId created) {
    switch (exchange.opcode()) {
      case Opcodes.CREATE -> files.completeCreate(exchange, Objects.requireNonNull(created));
      case Opcodes.MKNOD, Opcodes.MKDIR, Opcodes.SYMLINK ->
          names.complete(exchange, Objects.requireNonNull(created));
      case Opcodes.LINK -> names.complete(exchange, NameOperations.linked(exchange));
      case Opcodes.WRITE -> files.write(exchange, true);
      default -> {
        boolean _ = exchange.ok();
      }
    }
  }

  private void refuse(Exchange exchange) {
    if (exchange.opcode() == Opcodes.LOOKUP) {
      nodes.refuseLookup(exchange);
    } else {
      exchange.error(Errno.EACCES);
    }
  }

  private boolean isOpen(InodeId inode) {
    return directories.isOpen(inode) || open.has(file -> file.inode().equals(inode));
  }

  private void dispatch(Exchange exchange) {
    switch (exchange.opcode()) {
      case Opcodes.LOOKUP -> nodes.lookup(exchange);
      case Opcodes.FORGET -> nodes.forget(exchange);
      case Opcodes.BATCH_FORGET -> nodes.forgetMany(exchange);
      case Opcodes.GETATTR -> nodes.getAttributes(exchange);
      case Opcodes.STATX -> nodes.statx(exchange);
      case Opcodes.SETATTR -> nodes.setAttributes(exchange);
      case Opcodes.READLINK -> nodes.readLink(exchange);
      case Opcodes.STATFS -> nodes.statistics(exchange);
      case Opcodes.MKNOD -> names.makeNode(exchange);
      case Opcodes.MKDIR -> names.makeDirectory(exchange);
      case Opcodes.SYMLINK -> names.makeSymlink(exchange);
      case Opcodes.UNLINK -> names.unlink(exchange);
      case Opcodes.RMDIR -> names.removeDirectory(exchange);
      case Opcodes.RENAME -> names.rename(exchange);
      case Opcodes.RENAME2 -> names.renameWithFlags(exchange);
      case Opcodes.LINK -> names.link(exchange);
      case Opcodes.OPEN -> files.open(exchange);
      case Opcodes.CREATE -> files.create(exchange);
      case Opcodes.TMPFILE -> files.createUnnamed(exchange);
      case Opcodes.READ -> files.read(exchange);
      case Opcodes.WRITE -> files.write(exchange, false);
      case Opcodes.FLUSH -> files.flush(exchange);
      case Opcodes.RELEASE -> files.release(exchange);
      case Opcodes.FSYNC -> files.sync(exchange);
      case Opcodes.SYNCFS -> syncs.syncAll(exchange, resent);
      case Opcodes.DESTROY -> syncs.destroy(exchange);
      case Opcodes.FALLOCATE -> files.allocate(exchange);
      case Opcodes.LSEEK -> files.seek(exchange);
      case Opcodes.COPY_FILE_RANGE, Opcodes.COPY_FILE_RANGE_64 -> files.copyRange(exchange);
      case Opcodes.OPENDIR -> directories.open(exchange);
      case Opcodes.READDIR -> directories.read(exchange);
      case Opcodes.READDIRPLUS -> directories.readWithAttributes(exchange);
      case Opcodes.RELEASEDIR -> directories.release(exchange);
      case Opcodes.FSYNCDIR -> directories.sync(exchange);
      case Opcodes.SETXATTR -> xattrs.set(exchange);
      case Opcodes.GETXATTR -> xattrs.get(exchange);
      case Opcodes.LISTXATTR -> xattrs.list(exchange);
      case Opcodes.REMOVEXATTR -> xattrs.remove(exchange);
      case Opcodes.IOCTL -> ioctls.carryOut(exchange);
      case Opcodes.GETLK -> locks.get(exchange);
      case Opcodes.SETLK -> locks.set(exchange, false);
      case Opcodes.SETLKW -> locks.set(exchange, true);
      case Opcodes.INTERRUPT -> interrupt(exchange);
      // Without a mapping, the kernel stops asking and does without, as for bmap and poll.
      case Opcodes.ACCESS -> {
        if (mapping.isMapping()) {
          boolean _ = exchange.ok();
        } else {
          exchange.error(Errno.ENOSYS);
        }
      }
      default -> exchange.error(Errno.ENOSYS);
    }
  }

  /** Not answered. */
  private void interrupt(Exchange exchange) {
    long unique = exchange.longAt(INTERRUPT_UNIQUE);
    waits.interrupt(unique);
    killed.interrupted(unique);
  }
}
