package io.distfs.mount.direct;

import static io.distfs.mount.direct.KernelStructs.ATTR;
import static io.distfs.mount.direct.KernelStructs.ATTR_OUT;
import static io.distfs.mount.direct.KernelStructs.ENTRY_OUT;
import static io.distfs.mount.direct.KernelStructs.KSTATFS;
import static io.distfs.mount.direct.KernelStructs.OPEN_OUT;
import static io.distfs.mount.direct.KernelStructs.at;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.distfs.mount.adapter.DirectoryNodes;
import io.distfs.mount.pagecache.Beliefs;
import io.distfs.mount.pagecache.Beliefs.EntryResponse;
import io.distfs.shared.error.Errno;
import io.distfs.shared.fs.Attributes;
import io.distfs.shared.fs.FileName;
import io.distfs.shared.fs.FilesystemStatistics;
import io.distfs.shared.fs.Timestamp;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.message.Footprint;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Lays out answers that several operations give. Thread-safe.
 *
 * <p>The generation is always 0: a node ID never names another inode.
 */
final class Replies {
  /** What st_blksize advises: tools read and write so much at once. */
  static final int IO_BYTES = 128 << 10;

  static final int FOPEN_DIRECT_IO = 1;
  static final int FOPEN_KEEP_CACHE = 1 << 1;
  static final int FOPEN_NOFLUSH = 1 << 5;
  static final int FOPEN_PARALLEL_DIRECT_WRITES = 1 << 6;

  private static final int UNIT_BYTES = 4096;
  private static final long NANOS = 1_000_000_000;

  private static final long ENTRY_NODE = at(ENTRY_OUT, "nodeid");
  private static final long ENTRY_VALID = at(ENTRY_OUT, "entry_valid");
  private static final long ENTRY_VALID_NANOS = at(ENTRY_OUT, "entry_valid_nsec");
  private static final long ENTRY_ATTR_VALID = at(ENTRY_OUT, "attr_valid");
  private static final long ENTRY_ATTR_VALID_NANOS = at(ENTRY_OUT, "attr_valid_nsec");
  private static final long ENTRY_GENERATION = at(ENTRY_OUT, "generation");
  private static final long ENTRY_ATTR = at(ENTRY_OUT, "attr");

  private static final long OUT_VALID = at(ATTR_OUT, "attr_valid");
  private static final long OUT_VALID_NANOS = at(ATTR_OUT, "attr_valid_nsec");
  private static final long OUT_DUMMY = at(ATTR_OUT, "dummy");
  private static final long OUT_ATTR = at(ATTR_OUT, "attr");

  private static final long HANDLE = at(OPEN_OUT, "fh");
  private static final long OPEN_FLAGS = at(OPEN_OUT, "open_flags");
  private static final long OPEN_PADDING = at(OPEN_OUT, "padding");

  private static final long INO = at(ATTR, "ino");
  private static final long SIZE = at(ATTR, "size");
  private static final long BLOCKS = at(ATTR, "blocks");
  private static final long ATIME = at(ATTR, "atime");
  private static final long MTIME = at(ATTR, "mtime");
  private static final long CTIME = at(ATTR, "ctime");
  private static final long ATIME_NANOS = at(ATTR, "atimensec");
  private static final long MTIME_NANOS = at(ATTR, "mtimensec");
  private static final long CTIME_NANOS = at(ATTR, "ctimensec");
  private static final long MODE = at(ATTR, "mode");
  private static final long NLINK = at(ATTR, "nlink");
  private static final long UID = at(ATTR, "uid");
  private static final long GID = at(ATTR, "gid");
  private static final long RDEV = at(ATTR, "rdev");
  private static final long BLKSIZE = at(ATTR, "blksize");
  private static final long FLAGS = at(ATTR, "flags");

  private static final long KSTATFS_BLOCKS = at(KSTATFS, "blocks");
  private static final long KSTATFS_BFREE = at(KSTATFS, "bfree");
  private static final long KSTATFS_BAVAIL = at(KSTATFS, "bavail");
  private static final long KSTATFS_FILES = at(KSTATFS, "files");
  private static final long KSTATFS_FFREE = at(KSTATFS, "ffree");
  private static final long KSTATFS_BSIZE = at(KSTATFS, "bsize");
  private static final long KSTATFS_NAMELEN = at(KSTATFS, "namelen");
  private static final long KSTATFS_FRSIZE = at(KSTATFS, "frsize");

  private final Beliefs beliefs;
  private final DirectoryNodes nodes;
  private final HeldLookups lookups;
  private final ToLongFunction<Attributes> numbers;

  /**
   * Answers to one kernel.
   *
   * @param beliefs how long it may answer by itself
   */
  Replies(
      Beliefs beliefs,
      HeldLookups lookups,
      DirectoryNodes nodes,
      ToLongFunction<Attributes> numbers) {
    this.numbers = numbers;
    this.nodes = nodes;
    this.beliefs = beliefs;
    this.lookups = lookups;
  }

  /** Answers with an entry, which the kernel holds from then on. */
  void entry(Exchange exchange, FileName name, Attributes attributes) {
    EntryResponse response = new EntryResponse(exchange.pid());
    entry(exchange, attributes, lookedUp(exchange, name, response, attributes));
    response.sent();
  }

  /** Responds to a lookup of "." or "..", with which the kernel resolves a file handle. */
  void byHandle(Exchange exchange, Attributes attributes) {
    InodeId inode = attributes.inode();
    long node = inode.equals(exchange.node()) ? exchange.nodeId() : nodes.of(inode).getFirst();
    entry(exchange, attributes, beliefs.byHandle(node, exchange.pid(), attributes));
  }

  private void entry(Exchange exchange, Attributes attributes, Beliefs.Entry entry) {
    writeEntry(exchange.body(), 0, attributes, entry);
    boolean _ = send(exchange, ENTRY_OUT.byteSize());
  }

  /** Another mount may have renamed what a dead daemon made for a resent request. */
  private Beliefs.Entry lookedUp(
      Exchange exchange, @Nullable FileName name, EntryResponse response, Attributes attributes) {
    if (ResentRequests.isResent(exchange.unique())) {
      return beliefs.uncached(exchange.nodeId(), exchange.pid(), attributes);
    }
    return name == null
        ? beliefs.byHandle(nodes.ids().node(attributes.inode()), exchange.pid(), attributes)
        : beliefs.lookedUp(exchange.nodeId(), name, response, attributes);
  }

  /** Responds to a rename, after which the kernel moves one dentry or exchanges two. */
  void renamed(Exchange exchange, Footprint.Entry from, Footprint.Entry to, boolean isExchange) {
    EntryResponse response = new EntryResponse(exchange.pid());
    beliefs.renamed(from, to, response);
    if (isExchange) {
      beliefs.renamed(to, from, response);
    }
    boolean _ = exchange.ok();
    response.sent();
  }

  /** As {@link #entry} with what is known only from before: nothing of it may be believed. */
  void doubtful(Exchange exchange, Attributes attributes) {
    entry(exchange, attributes, beliefs.uncached(exchange.nodeId(), exchange.pid(), attributes));
  }

  /** Responds to a lookup if {@link Beliefs#unleasedDirectory} can; returns whether it did. */
  boolean unleasedDirectory(Exchange exchange, FileName name) {
    Attributes directory = beliefs.unleasedDirectory(exchange.node(), name);
    if (directory != null) {
      doubtful(exchange, directory);
    }
    return directory != null;
  }

  /** Answers that a name does not exist; and will not for a while, where that may be believed. */
  void absent(Exchange exchange) {
    long believedNanos = beliefs.absenceNanos(exchange.node());
    if (believedNanos == 0) {
      exchange.error(Errno.ENOENT);
      return;
    }
    Fields body = exchange.body();
    body.clear(0, ENTRY_OUT.byteSize());
    putNanos(body, ENTRY_VALID, ENTRY_VALID_NANOS, believedNanos);
    boolean _ = exchange.reply(ENTRY_OUT.byteSize());
  }

  /**
   * Answers a create; false if the caller is gone, so that nobody will release the handle.
   *
   * @param name null for O_TMPFILE
   */
  boolean created(
      Exchange exchange,
      @Nullable FileName name,
      Attributes attributes,
      long handle,
      int openFlags) {
    EntryResponse response = new EntryResponse(exchange.pid());
    writeEntry(exchange.body(), 0, attributes, lookedUp(exchange, name, response, attributes));
    writeOpen(exchange.body(), ENTRY_OUT.byteSize(), handle, openFlags);
    boolean isTaken = send(exchange, ENTRY_OUT.byteSize() + OPEN_OUT.byteSize());
    response.sent();
    return isTaken;
  }

  /** Answers an open; false as for {@link #created}. */
  boolean opened(Exchange exchange, long handle, int openFlags) {
    writeOpen(exchange.body(), 0, handle, openFlags);
    return exchange.reply(OPEN_OUT.byteSize());
  }

  /** False if the caller is gone. */
  @CanIgnoreReturnValue
  boolean attributes(Exchange exchange, Attributes attributes) {
    Fields body = exchange.body();
    putValidity(exchange, OUT_VALID, OUT_VALID_NANOS, attributes);
    body.putInt(OUT_DUMMY, 0);
    write(body, OUT_ATTR, attributes);
    return exchange.reply(ATTR_OUT.byteSize());
  }

  void statistics(Exchange exchange, FilesystemStatistics statistics) {
    Fields body = exchange.body();
    long freeUnits = statistics.freeBytes() / UNIT_BYTES;
    body.clear(0, KSTATFS.byteSize());
    body.putLong(KSTATFS_BLOCKS, statistics.totalBytes() / UNIT_BYTES);
    body.putLong(KSTATFS_BFREE, freeUnits);
    body.putLong(KSTATFS_BAVAIL, freeUnits);
    body.putLong(KSTATFS_FILES, statistics.inodesUsed() + statistics.inodesFree());
    body.putLong(KSTATFS_FFREE, statistics.inodesFree());
    body.putInt(KSTATFS_BSIZE, UNIT_BYTES);
    body.putInt(KSTATFS_NAMELEN, FileName.BYTES_MAX);
    body.putInt(KSTATFS_FRSIZE, UNIT_BYTES);
    boolean _ = exchange.reply(KSTATFS.byteSize());
  }

  /** Lays out an entry of a listing. */
  void writeListed(
      Exchange exchange, long base, FileName name, EntryResponse response, Attributes attributes) {
    writeEntry(
        exchange.body(),
        base,
        attributes,
        beliefs.listed(exchange.nodeId(), name, response, attributes));
  }

  private void writeEntry(Fields place, long base, Attributes attributes, Beliefs.Entry entry) {
    place.putLong(base + ENTRY_NODE, entry.node());
    place.putLong(base + ENTRY_GENERATION, 0);
    putNanos(place, base + ENTRY_VALID, base + ENTRY_VALID_NANOS, entry.entryNanos());
    putNanos(place, base + ENTRY_ATTR_VALID, base + ENTRY_ATTR_VALID_NANOS, entry.attributeNanos());
    write(place, base + ENTRY_ATTR, attributes);
  }

  /** Lays out how long these attributes may be believed. */
  void putValidity(Exchange exchange, long seconds, long nanos, Attributes attributes) {
    putNanos(exchange.body(), seconds, nanos, beliefs.attributeNanos(exchange.pid(), attributes));
  }

  private static void putNanos(Fields place, long seconds, long nanos, long value) {
    place.putLong(seconds, value / NANOS);
    place.putInt(nanos, (int) (value % NANOS));
  }

  private boolean send(Exchange exchange, long bytes) {
    lookups.given();
    boolean taken = exchange.reply(bytes);
    if (!taken) {
      lookups.forgotten(1);
    }
    return taken;
  }

  private static void writeOpen(Fields place, long offset, long handle, int openFlags) {
    place.putLong(offset + HANDLE, handle);
    place.putInt(offset + OPEN_FLAGS, openFlags);
    place.putInt(offset + OPEN_PADDING, 0);
  }

  /** Lays out {@code struct fuse_attr}. */
  private void write(Fields place, long base, Attributes attributes) {
    Timestamp atime = attributes.times().atime();
    Timestamp mtime = attributes.times().mtime();
    Timestamp ctime = attributes.times().ctime();
    place.putLong(base + INO, inodeNumber(attributes));
    place.putLong(base + SIZE, attributes.size());
    place.putLong(base + BLOCKS, attributes.blocks512());
    place.putLong(base + ATIME, atime.seconds());
    place.putLong(base + MTIME, mtime.seconds());
    place.putLong(base + CTIME, ctime.seconds());
    place.putInt(base + ATIME_NANOS, atime.nanos());
    place.putInt(base + MTIME_NANOS, mtime.nanos());
    place.putInt(base + CTIME_NANOS, ctime.nanos());
    place.putInt(base + MODE, attributes.mode());
    place.putInt(base + NLINK, attributes.nlink());
    place.putInt(base + UID, attributes.uid());
    place.putInt(base + GID, attributes.gid());
    place.putInt(base + RDEV, (int) attributes.rdev());
    place.putInt(base + BLKSIZE, IO_BYTES);
    place.putInt(base + FLAGS, 0);
  }

  /** The st_ino to show. */
  long inodeNumber(Attributes attributes) {
    return numbers.applyAsLong(attributes);
  }
}
