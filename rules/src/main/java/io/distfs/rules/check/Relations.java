package io.distfs.rules.check;

import io.distfs.rules.row.Alias;
import io.distfs.rules.row.Birth;
import io.distfs.rules.row.BlockRecord;
import io.distfs.rules.row.CorruptStateException;
import io.distfs.rules.row.Counters;
import io.distfs.rules.row.DedupTable;
import io.distfs.rules.row.Dentry;
import io.distfs.rules.row.DentryCodec;
import io.distfs.rules.row.HistoryKey;
import io.distfs.rules.row.Inode;
import io.distfs.rules.row.InodeCodec;
import io.distfs.rules.row.Keys;
import io.distfs.rules.row.Links;
import io.distfs.rules.row.MetaReader;
import io.distfs.rules.row.NumberCodec;
import io.distfs.rules.row.Pin;
import io.distfs.rules.row.SegmentCodec;
import io.distfs.rules.row.SegmentScan;
import io.distfs.rules.row.Table;
import io.distfs.rules.row.UsageAmount;
import io.distfs.rules.row.UsageCount;
import io.distfs.rules.row.UsageRow;
import io.distfs.shared.fs.BlockInfo;
import io.distfs.shared.fs.Extent;
import io.distfs.shared.id.BlockId;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.setting.SettingsOwner;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The relations between tables that sort differently, summed in one scan of each. They report
 * nothing: the checks skip their lookups where a relation balances, and search where it does not.
 * Confined to one thread.
 */
final class Relations {
  private static final int BYTES = 0;
  private static final int FILES = 1;

  /** By directory: its entries by name, and by cookie. */
  final Balance entries;

  /** By inode: the entries that reference it, and its link count and type. */
  final Balance names;

  /** By directory: its cookies, and the primary and further links of inodes. */
  final Balance links;

  /** By directory: its usage, and that of the inodes whose primary link it has. */
  final Balance usage;

  /** By inode: its history rows and their pins; its former entries and their links. */
  final Balance history;

  /** By block or alias: what references it, and its reference count. */
  final Balance references;

  /**
   * By block: the ends of its extents, and its length unless it is lost. A sum cannot show that an
   * extent ends early enough, so a sound block is suspect too if one ends before it does.
   */
  final Balance extentEnds;

  /** By block: the one key that it needs for deduplication, and those that it has. */
  final Balance dedupKeys;

  private final List<Balance> all = new ArrayList<>();
  private final MetaReader reader;
  private final Buckets inodes;

  /** By directory: the first snapshot that shows its entries and their inodes as they are now. */
  private final long[] unchangedSince;

  Relations(MetaReader reader, Counters counters, int bucketsMax) {
    this.reader = reader;
    inodes = Buckets.of(counters.inodes, bucketsMax);
    Buckets blocks = Buckets.of(counters.blocks, bucketsMax);
    unchangedSince = new long[inodes.count()];
    entries = balance(inodes);
    names = balance(inodes);
    links = balance(inodes);
    usage = balance(inodes);
    history = balance(inodes);
    references = balance(blocks);
    extentEnds = balance(blocks);
    dedupKeys = balance(blocks);
  }

  private Balance balance(Buckets buckets) {
    all.add(new Balance(buckets));
    return all.getLast();
  }

  /** In place of {@link #sum}: the checks then look up every row. */
  void suspectAll() {
    all.forEach(Balance::suspectAll);
  }

  void sum(Predicate<BlockRecord> isLost) {
    UsageCount count = UsageCount.read(reader);
    scan(Table.INODE, (key, value) -> inode(key, value, count));
    scan(Table.DENTRY, this::dentry);
    scan(Table.COOKIE, this::cookie);
    scan(Table.LINK, this::link);
    scan(Table.HISTORY, this::historyRow);
    scan(Table.PIN, (key, value) -> pin(Keys.tail(key), Pin.decode(value), -1));
    scan(
        Table.EXTENT,
        (key, value) -> extent(SegmentCodec.decodeExtent(SegmentScan.lastByte(key), value)));
    scan(Table.ALIAS, this::alias);
    scan(Table.DEDUP, (key, _) -> dedupKey(key));
    try (MergeReader queue = new MergeReader(reader)) {
      DedupTable dedup = new DedupTable(queue);
      scan(
          Table.BLOCK,
          (key, value) -> block(BlockRecord.decode(new BlockId(id(key)), value), isLost, dedup));
    }
  }

  /**
   * Whether each entry that a snapshot shows in this directory is live, and is the primary link of
   * an inode that has not changed since.
   */
  boolean isUnchanged(long directory, long snapshot) {
    return unchangedSince[inodes.index(directory)] <= snapshot
        && !entries.isSuspect(directory)
        && !links.isSuspect(directory);
  }

  private void changed(long directory, long birth) {
    int bucket = inodes.index(directory);
    unchangedSince[bucket] = Math.max(unchangedSince[bucket], birth);
  }

  private void scan(Table table, BiConsumer<byte[], byte[]> visitor) {
    try (MetaReader.Cursor rows = reader.scan(table, Keys.FIRST, Keys.END)) {
      while (rows.next()) {
        byte[] key = rows.key();
        try {
          visitor.accept(key, rows.value());
        } catch (CorruptStateException _) {
          // The search meets the row again, and reports it.
          byte[] padded = Arrays.copyOf(key, Long.BYTES);
          all.forEach(balance -> balance.suspect(Keys.numberAt(padded, 0)));
        }
      }
    }
  }

  private static long id(byte[] key) {
    Keys.checkLength(key, Long.BYTES);
    return Keys.numberAt(key, 0);
  }

  private void inode(byte[] key, byte[] value, @Nullable UsageCount count) {
    long id = id(key);
    Inode inode = InodeCodec.decode(new InodeId(id), value);
    names.add(id, inode.type().modeBits(), -namesWanted(inode));
    UsageAmount passedUp = UsageAmount.ZERO;
    if (count != null && inode.isDirectory()) {
      UsageRow row = UsageRow.read(reader, SettingsOwner.of(inode.id));
      charge(id, row.total().negated());
      passedUp = row.passedUp();
    }
    if (inode.isDirectory() ? namesWanted(inode) > 0 : inode.parentCookie != 0) {
      links.add(inode.parent, Balance.hash(id, inode.parentCookie), -1);
      changed(inode.parent, Birth.of(value));
      if (count != null) {
        charge(inode.parent, count.charge(inode).plus(passedUp));
      }
    }
  }

  /** The entries that an inode has by its own account. */
  static long namesWanted(Inode inode) {
    if (!inode.isDirectory()) {
      return inode.nlink;
    }
    return inode.nlink == 0 || inode.id.equals(InodeId.ROOT) ? 0 : 1;
  }

  private void charge(long directory, UsageAmount amount) {
    usage.add(directory, BYTES, amount.bytes());
    usage.add(directory, FILES, amount.files());
  }

  private void dentry(byte[] key, byte[] value) {
    long inode = DentryCodec.inode(value).value();
    names.add(inode, DentryCodec.type(value).modeBits(), 1);
    Dentry entry = DentryCodec.decodeDentry(DentryCodec.name(Keys.tail(key)), value);
    entries.add(Keys.numberAt(key, 0), fact(entry), 1);
  }

  private void cookie(byte[] key, byte[] value) {
    Keys.checkLength(key, 2 * Long.BYTES);
    long directory = Keys.numberAt(key, 0);
    Dentry entry = DentryCodec.decodeCookie(Keys.numberAt(key, Long.BYTES), value);
    entries.add(directory, fact(entry), -1);
    links.add(directory, Balance.hash(entry.inode().value(), entry.cookie()), 1);
  }

  private static long fact(Dentry entry) {
    long target = Balance.hash(entry.inode().value(), entry.type().modeBits());
    return Balance.hash(Balance.hash(target, entry.cookie()), entry.name().bytes());
  }

  private void link(byte[] key, byte[] value) {
    Keys.checkLength(key, Links.KEY_BYTES);
    long directory = Links.directory(key).value();
    if (Links.last(key) == Links.PRESENT) {
      links.add(directory, Balance.hash(Keys.numberAt(key, 0), Links.cookie(key)), -1);
      changed(directory, Long.MAX_VALUE);
    } else {
      history.add(directory, Balance.hash(NumberCodec.decode(value), key), -1);
    }
  }

  private void historyRow(byte[] key, byte[] value) {
    long inode = Keys.numberAt(key, 0);
    Table table = HistoryKey.table(key);
    pin(key, Pin.of(key, value), 1);
    switch (table) {
      case EXTENT -> extent(HistoryKey.extent(key, value));
      case COOKIE ->
          history.add(inode, Balance.hash(Birth.of(value), HistoryKey.link(key, value)), 1);
      case DENTRY -> changed(inode, HistoryKey.last(key) + 1);
      default -> {}
    }
  }

  private void pin(byte[] historyKey, Pin pin, int times) {
    long fact = Balance.hash(Balance.hash(pin.birth(), pin.bytes()), historyKey);
    history.add(Keys.numberAt(historyKey, 0), fact, times);
  }

  private void extent(Extent extent) {
    references.add(extent.block().value(), 0, 1);
    extentEnds.add(extent.block().value(), (long) extent.blockOffset() + extent.length(), 1);
  }

  private void alias(byte[] key, byte[] value) {
    Alias alias = Alias.decode(new BlockId(id(key)), value);
    references.add(alias.block().value(), 0, -alias.references());
    references.add(alias.original().value(), 0, 1);
    if (reader.get(Table.BLOCK, key) != null) {
      references.suspect(alias.block().value()); // the two rows may split the count between them
    }
  }

  private void block(BlockRecord block, Predicate<BlockRecord> isLost, DedupTable dedup) {
    BlockInfo info = block.info();
    long id = info.block().value();
    references.add(id, 0, -block.references());
    if (!isLost.test(block)) {
      extentEnds.add(id, info.logicalLength(), -block.references());
    }
    if (info.encoding().dedup()) {
      byte[] key = dedup.isQueued(info) ? DedupTable.queueKey(info.block()) : dedup.indexKey(info);
      dedupKeys.add(id, Balance.hash(0, key), 1);
    }
  }

  private void dedupKey(byte[] key) {
    if (DedupTable.isTreeKey(key)) {
      return;
    }
    dedupKeys.add(
        Keys.numberAt(key, Math.max(0, key.length - Long.BYTES)), Balance.hash(0, key), -1);
  }
}
