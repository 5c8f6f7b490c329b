package io.distfs.client.vfs;

import io.distfs.client.cache.XattrCache;
import io.distfs.client.file.Files;
import io.distfs.shared.fs.FileName;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.message.Footprint;
import io.distfs.shared.message.Mutation;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Changes of this client of which it is not known whether they happened, or that happened when
 * nobody waited for them any more: what is cached about their inodes and names is forgotten, here
 * and in the front end. A mount that is alone would believe it for an hour. Thread-safe; one after
 * the other, as the front end may wait for the folder of a name.
 */
final class DoubtfulChanges {
  private static final Logger LOG = LoggerFactory.getLogger(DoubtfulChanges.class);

  private final NameSpace space;
  private final XattrCache xattrs;
  private final Files files;
  private final FrontEnd frontEnd;
  private final Queue<Mutation> waiting = new ConcurrentLinkedQueue<>();
  private final AtomicInteger rounds = new AtomicInteger();

  DoubtfulChanges(NameSpace space, XattrCache xattrs, Files files, FrontEnd frontEnd) {
    this.space = space;
    this.xattrs = xattrs;
    this.files = files;
    this.frontEnd = frontEnd;
  }

  /** Forgets what a change may have made untrue. Blocks whoever comes first. */
  void add(Mutation mutation) {
    waiting.add(mutation);
    if (rounds.getAndIncrement() != 0) {
      return;
    }
    int seen = 1;
    do {
      for (Mutation next = waiting.poll(); next != null; next = waiting.poll()) {
        try {
          forget(next);
        } catch (RuntimeException | Error e) { // those behind it are to be forgotten too
          LOG.warn("old names or attributes may be believed after {}: {}", next, e.toString());
        }
      }
      seen = rounds.addAndGet(-seen);
    } while (seen != 0);
  }

  private void forget(Mutation mutation) {
    Footprint footprint = Footprint.of(mutation);
    footprint.entries().forEach(entry -> forget(entry.directory(), entry.name()));
    footprint.inodes().forEach(inode -> forget(inode, footprint.contents().contains(inode)));
  }

  private void forget(InodeId parent, FileName name) {
    InodeId led = space.lastInode(parent, name);
    space.doubt(parent, name);
    frontEnd.invalidations.doubted(parent, name);

    if (led != null) {
      forget(led, false);
    }
  }

  private void forget(InodeId inode, boolean contentToo) {
    space.invalidate(inode);
    xattrs.forget(inode);
    if (contentToo) {
      files.forgetMap(inode);
    }
    frontEnd.invalidations.doubted(inode, contentToo);
  }
}
