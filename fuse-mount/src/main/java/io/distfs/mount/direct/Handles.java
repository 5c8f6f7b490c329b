package io.distfs.mount.direct;

import io.distfs.client.journal.InheritedState;
import io.distfs.client.journal.StateJournal;
import io.distfs.client.journal.StateRecord;
import io.distfs.client.vfs.ResumableClient;
import io.distfs.client.vfs.Vfs;
import io.distfs.mount.adapter.HandleTable;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.id.InodeId;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The kernel's handles of files and directories, each in the journal before the kernel has it.
 * Thread-safe.
 */
final class Handles {
  private static final Logger LOG = LoggerFactory.getLogger(Handles.class);

  private final HandleTable<Vfs.OpenFile> files = new HandleTable<>();
  private final HandleTable<Vfs.OpenDirectory> directories = new HandleTable<>();
  private final StateJournal journal;

  /** Null if the mount can have no successor. */
  private final @Nullable ResumableClient client;

  /** Inherited handles by the request that opened them, whose response may never have been sent. */
  private final Map<Long, StateRecord> byRequest = new ConcurrentHashMap<>();

  private final Set<InodeId> inheritedFiles = ConcurrentHashMap.newKeySet();

  Handles(StateJournal journal, @Nullable ResumableClient client) {
    this.journal = journal;
    this.client = client;
  }

  HandleTable<Vfs.OpenFile> files() {
    return files;
  }

  HandleTable<Vfs.OpenDirectory> directories() {
    return directories;
  }

  /** ENFILE. */
  void recordFile(long handle, Exchange open) {
    if (client != null) {
      journal.put(
          new StateRecord.FileHandle(
              handle, ResentRequests.original(open.unique()), client.describe(files.get(handle))));
    }
  }

  /** ENFILE. */
  void recordDirectory(long handle, Exchange open) {
    journal.put(
        new StateRecord.DirectoryHandle(
            handle, ResentRequests.original(open.unique()), open.node()));
  }

  Vfs.OpenFile removeFile(long handle) {
    journal.remove(StateRecord.FileHandle.key(handle));
    return files.remove(handle);
  }

  Vfs.OpenDirectory removeDirectory(long handle) {
    journal.remove(StateRecord.DirectoryHandle.key(handle));
    return directories.remove(handle);
  }

  void inherit(ResumableClient.Reopened reopened) {
    InheritedState left = reopened.left();
    files.inherit(reopened.files(), left.firstNumber());
    directories.inherit(reopened.directories(), left.firstNumber());
    reopened.files().values().forEach(file -> inheritedFiles.add(file.inode()));
    left.all(StateRecord.FileHandle.class).forEach(file -> byRequest.put(file.request(), file));
    left.all(StateRecord.DirectoryHandle.class)
        .forEach(directory -> byRequest.put(directory.request(), directory));
  }

  /** The handle that a predecessor has opened for this request, once; or null. */
  @Nullable StateRecord takeOpenedBy(long unique) {
    return byRequest.remove(ResentRequests.original(unique));
  }

  /**
   * Whether a file may be unknown to the servers because its creation was lost with a predecessor.
   */
  boolean isLost(InodeId inode) {
    return client != null && inheritedFiles.contains(inode) && client.hasLostChanges(inode);
  }

  boolean isFenced(InodeId inode) {
    return client != null && client.isFenced(inode);
  }

  /** Responds with a failure, unless the request has its response. */
  void fail(Exchange exchange, FsException failure) {
    LOG.debug("request {}: {}", exchange.opcode(), failure.getMessage());
    boolean isLost = failure.errno() == Errno.ESTALE && isLost(exchange.node());
    exchange.errorUnlessAnswered(isLost ? Errno.EIO : failure.errno());
  }
}
