package io.distfs.server.raft;

import com.alipay.sofa.jraft.conf.Configuration;
import com.alipay.sofa.jraft.conf.ConfigurationEntry;
import com.alipay.sofa.jraft.conf.ConfigurationManager;
import com.alipay.sofa.jraft.entity.EnumOutter.EntryType;
import com.alipay.sofa.jraft.entity.LogEntry;
import com.alipay.sofa.jraft.entity.codec.LogEntryDecoder;
import com.alipay.sofa.jraft.entity.codec.LogEntryEncoder;
import com.alipay.sofa.jraft.entity.codec.v2.LogEntryV2CodecFactory;
import com.alipay.sofa.jraft.error.LogEntryCorruptedException;
import com.alipay.sofa.jraft.option.LogStorageOptions;
import com.alipay.sofa.jraft.storage.LogStorage;
import io.distfs.server.damage.MetadataDamage;
import io.distfs.server.wal.WalEntry;
import io.distfs.server.wal.WriteAheadLog;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.error.Reasons;
import java.io.IOException;
import java.nio.channels.ClosedChannelException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * JRaft's way to the log on disk: entries by JRaft's codec, those that name the members marked.
 * Thread-safe: one thread writes, any reads.
 *
 * <p>An entry that is there and cannot be read ends the member. JRaft would take it for one of term
 * 0, ask the leader for another past, and cut off entries that others count on.
 */
class LogStore implements LogStorage {
  private static final Logger LOG = LoggerFactory.getLogger(LogStore.class);

  private final Path folder;
  private final boolean force;
  private final ReadWriteLock purges = new ReentrantReadWriteLock();
  private LogEntryEncoder encoder = LogEntryV2CodecFactory.getInstance().encoder();
  private LogEntryDecoder decoder = LogEntryV2CodecFactory.getInstance().decoder();
  private volatile @Nullable WriteAheadLog log;
  private volatile Consumer<FsException> onDamage = damage -> {};

  /**
   * @param force whether entries are on the disk when they are said to be written
   */
  LogStore(Path folder, boolean force) {
    this.folder = folder;
    this.force = force;
  }

  /** Who is told when the log is damaged: this member must stop. */
  void onDamage(Consumer<FsException> listener) {
    onDamage = listener;
  }

  @Override
  public boolean init(LogStorageOptions options) {
    return changed("open", () -> load(options));
  }

  /** As {@link #init}, but throws instead of logging. */
  void load(LogStorageOptions options) {
    encoder = options.getLogEntryCodecFactory().encoder();
    decoder = options.getLogEntryCodecFactory().decoder();
    load(openFiles(), options.getConfigurationManager());
  }

  /**
   * Reads and checks the files, ahead of {@link #init}.
   *
   * @throws FsException caused by a {@link MetadataDamage}, except for a full disk or a newer
   *     format
   */
  WriteAheadLog openFiles() {
    WriteAheadLog opened = log;
    try {
      if (opened == null) {
        opened = WriteAheadLog.open(folder, force);
        log = opened;
      }
      return opened;
    } catch (IOException | FsException e) {
      throw e instanceof FsException known && known.errno() != Errno.EIO
          ? known
          : MetadataDamage.corrupt(Reasons.of(e), e).asError(Errno.EIO);
    }
  }

  private void load(WriteAheadLog from, ConfigurationManager to) {
    for (long index : from.marked()) {
      LogEntry entry = getEntry(index);
      if (entry != null) {
        to.add(members(entry));
      }
    }
  }

  private static ConfigurationEntry members(LogEntry entry) {
    ConfigurationEntry members = new ConfigurationEntry();
    members.setId(entry.getId());
    members.setConf(new Configuration(entry.getPeers(), entry.getLearners()));
    if (entry.getOldPeers() != null) {
      members.setOldConf(new Configuration(entry.getOldPeers(), entry.getOldLearners()));
    }
    return members;
  }

  @Override
  public void shutdown() {
    WriteAheadLog open = log;
    if (open != null) {
      open.close();
    }
  }

  private WriteAheadLog open() {
    WriteAheadLog open = log;
    if (open == null) {
      throw new IllegalStateException("the Raft log " + folder + " is not open");
    }
    return open;
  }

  @Override
  public long getFirstLogIndex() {
    return open().first();
  }

  /** {@inheritDoc} 0 if there is none. */
  @Override
  public long getLastLogIndex() {
    WriteAheadLog open = open();
    long last = open.last();
    return last < open.first() ? 0 : last;
  }

  /**
   * {@inheritDoc} Null if there is none.
   *
   * @throws LogEntryCorruptedException if it is there and cannot be read, as JRaft expects it
   */
  @Override
  public @Nullable LogEntry getEntry(long index) {
    try {
      return read(index);
    } catch (ClosedChannelException e) {
      throw new LogEntryCorruptedException("the Raft log " + folder + " is closed", e);
    } catch (IOException | FsException e) {
      throw damaged(index, e);
    }
  }

  /**
   * Reads the entries up to a committed one from the disk. Damage does not stop the member, which
   * may never need them again.
   *
   * @return the first damage, or null
   */
  @Nullable MetadataDamage verify(long committed, BooleanSupplier isCancelled) {
    for (long index = open().first(); index <= committed && !isCancelled.getAsBoolean(); index++) {
      try {
        byte[] _ = open().read(index);
      } catch (IOException | FsException e) {
        return damage(index, e);
      }
    }
    return null;
  }

  private @Nullable LogEntry read(long index) throws IOException {
    byte[] content = open().read(index);
    if (content == null) {
      return null;
    }
    LogEntry entry = decoder.decode(content);
    if (entry == null || entry.getId().getIndex() != index) {
      throw new IOException("its content is no entry " + index + " of the Raft engine");
    }
    return entry;
  }

  private MetadataDamage damage(long index, Exception cause) {
    return MetadataDamage.corrupt(
        "entry %d of the Raft log %s cannot be read: %s"
            .formatted(index, folder.toAbsolutePath(), Reasons.of(cause)),
        cause);
  }

  private LogEntryCorruptedException damaged(long index, Exception cause) {
    FsException damage = damage(index, cause).asError(Errno.EIO);
    LOG.error("{}", damage.detail(), cause);
    onDamage.accept(damage);
    return new LogEntryCorruptedException(damage.detail(), damage);
  }

  @Override
  @Deprecated
  public long getTerm(long index) {
    return termOf(getEntry(index));
  }

  /** See {@link WriteAheadLog#firstWithin}. */
  long firstWithin(long bytes) {
    return open().firstWithin(bytes);
  }

  /**
   * For an entry that a snapshot covers: 0 if it is absent or damaged. The member keeps running.
   */
  long termIfReadable(long index) {
    try {
      return termOf(read(index));
    } catch (IOException | FsException e) {
      LOG.warn("{}; a snapshot covers it", damage(index, e).finding());
      return 0;
    }
  }

  private static long termOf(@Nullable LogEntry entry) {
    return entry == null ? 0 : entry.getId().getTerm();
  }

  @Override
  public boolean appendEntry(LogEntry entry) {
    return appendEntries(List.of(entry)) == 1;
  }

  /** {@inheritDoc} All or none. */
  @Override
  public int appendEntries(List<LogEntry> entries) {
    List<WalEntry> encoded = new ArrayList<>(entries.size());
    for (LogEntry entry : entries) {
      boolean namesMembers = entry.getType() == EntryType.ENTRY_TYPE_CONFIGURATION;
      encoded.add(new WalEntry(entry.getId().getIndex(), namesMembers, encoder.encode(entry)));
    }
    return changed("write the end of", () -> open().append(encoded)) ? entries.size() : 0;
  }

  @Override
  public boolean truncatePrefix(long firstIndexKept) {
    awaitReads();
    return changed("remove the beginning of", () -> open().removeBefore(firstIndexKept));
  }

  /** A barrier for the reads in flight. Later ones see that JRaft has moved its first index. */
  @SuppressWarnings("LockNotBeforeTry") // nothing runs under the lock
  private void awaitReads() {
    purges.writeLock().lock();
    purges.writeLock().unlock();
  }

  /** No purge begins while it is held. */
  Lock againstPurges() {
    return purges.readLock();
  }

  @Override
  public boolean truncateSuffix(long lastIndexKept) {
    return changed("cut the end of", () -> open().removeAfter(lastIndexKept));
  }

  /**
   * Empties the log, as where a snapshot has another past. JRaft's own way is to destroy it and to
   * begin the next with an entry of term 0: a kill in the middle leaves a server without its log,
   * and a restart before the next entry one that fails at each election.
   */
  @Override
  public boolean reset(long nextLogIndex) {
    return changed("empty", () -> open().restart(nextLogIndex));
  }

  @FunctionalInterface
  private interface Change {
    void make() throws IOException;
  }

  /** Whether it succeeded; what else is thrown is logged: JRaft asks for true or false. */
  private boolean changed(String purpose, Change change) {
    try {
      change.make();
      return true;
    } catch (IOException | RuntimeException e) {
      LOG.error("cannot {} the Raft log {}", purpose, folder, e);
      return false;
    }
  }
}
