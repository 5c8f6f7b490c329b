package io.distfs.client.file;

import io.distfs.client.behind.Foreseen;
import io.distfs.client.content.CommittedContent;
import io.distfs.shared.error.FsException;
import io.distfs.shared.fs.AttributeChange;
import io.distfs.shared.fs.Attributes;
import io.distfs.shared.fs.FileType;
import io.distfs.shared.id.InodeId;
import java.util.List;

/**
 * The reactions of open files to lease and loss events: newer attributes, invalidated maps, lost
 * sessions and failed write-behind changes. Thread-safe. {@link Files} documents each operation.
 */
final class FileEvents {
  private final FileParts parts;
  private final OpenInodes open;
  private final OpenFiles opens;
  private final InlineRelocator relocator;

  FileEvents(FileComponents components) {
    this.parts = components.parts();
    this.open = components.open();
    this.opens = components.opens();
    this.relocator = components.relocator();
  }

  List<InodeId> inUse() {
    return open.all().stream().map(OpenInode::inode).toList();
  }

  boolean isInUse(InodeId inode) {
    return open.find(inode) != null;
  }

  void changedAhead(Attributes after, AttributeChange change) {
    OpenInode file = open.find(after.inode());
    if (file != null) {
      file.content().changed(after.times(), change.mtime() != null);
    }
  }

  void learned(Attributes attributes) {
    OpenInode file = open.find(attributes.inode());
    if (file != null) {
      file.content().told(known -> known.learned(attributes));
    }
  }

  void forgetMap(InodeId inode) {
    OpenInode file = open.find(inode);
    if (file != null) {
      file.content().told(CommittedContent::forgetMap);
    }
  }

  void sessionLost() {
    open.all().forEach(file -> file.content().sessionLost());
  }

  void lost(List<Attributes> touched, FsException why) {
    parts.ledger().addMountError(why);
    for (Attributes one : touched) {
      if (one.type() == FileType.REGULAR) {
        lostFile(one.inode(), why);
      }
    }
  }

  void lostFile(InodeId inode, FsException why) {
    OpenInode file = open.acquire(inode);
    file.content().told(CommittedContent::forget);
    file.errors().add(why, 0);
    parts.metadata().ownContents().forget(inode);
    opens.letGo(inode);
  }

  boolean endRelocation(Foreseen change, boolean failed) {
    boolean isRelocation = relocator.ended(change.mutation());
    if (isRelocation && failed) {
      InodeId inode = change.subject().inode();
      open.acquire(inode).content().told(CommittedContent::forget);
      parts.metadata().ownContents().forget(inode);
      opens.letGo(inode);
    }
    return isRelocation;
  }
}
