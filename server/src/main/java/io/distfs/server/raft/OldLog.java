package io.distfs.server.raft;

import io.distfs.server.wal.WalEntry;
import io.distfs.server.wal.WriteAheadLog;
import io.distfs.shared.file.DirectoryTree;
import io.distfs.shared.file.DurableFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import org.rocksdb.ColumnFamilyDescriptor;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.ColumnFamilyOptions;
import org.rocksdb.DBOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A log as servers kept it before they had files of their own for it: JRaft's layout in RocksDB.
 *
 * <pre>
 *   family default:        index, 8 bytes big-endian → entry, by JRaft's codec
 *   family Configuration:  the same for entries that name the members;
 *                          "meta/firstLogIndex" → index of the first entry that counts
 * </pre>
 */
final class OldLog {
  private static final Logger LOG = LoggerFactory.getLogger(OldLog.class);
  private static final byte[] CONFIGURATIONS = "Configuration".getBytes(StandardCharsets.US_ASCII);
  private static final byte[] FIRST_INDEX =
      "meta/firstLogIndex".getBytes(StandardCharsets.US_ASCII);
  private static final int BATCH_BYTES = 1 << 20;

  static {
    RocksDB.loadLibrary();
  }

  private OldLog() {}

  /**
   * Copies an old log, if there is one, and removes it. A crash in between leaves the old one, or
   * both, and the next start goes on.
   *
   * @param draft where the copy is made
   */
  static void takeOver(Path old, Path draft, Path log) throws IOException {
    if (!Files.exists(old)) {
      return;
    }
    if (Files.exists(old.resolve("CURRENT")) && !WriteAheadLog.exists(log)) {
      LOG.info("converting the Raft log {} to {}", old, log);
      DirectoryTree.delete(draft);
      copy(old, draft);
      DirectoryTree.delete(log);
      Path _ = Files.move(draft, log, StandardCopyOption.ATOMIC_MOVE); // the commit
    }
    DurableFile.forceName(log); // here: a crash may have come before it
    DirectoryTree.delete(old);
  }

  private static void copy(Path old, Path draft) throws IOException {
    List<ColumnFamilyHandle> families = new ArrayList<>();
    try (DBOptions options = new DBOptions();
        ColumnFamilyOptions family = new ColumnFamilyOptions();
        RocksDB database =
            RocksDB.openReadOnly(
                options,
                old.toString(),
                List.of(
                    new ColumnFamilyDescriptor(RocksDB.DEFAULT_COLUMN_FAMILY, family),
                    new ColumnFamilyDescriptor(CONFIGURATIONS, family)),
                families);
        WriteAheadLog log = WriteAheadLog.open(draft, true)) {
      copy(database, families.get(0), families.get(1), log);
      families.forEach(ColumnFamilyHandle::close);
    } catch (RocksDBException e) {
      throw new IOException("the Raft log " + old + " cannot be read", e);
    }
  }

  private static void copy(
      RocksDB database, ColumnFamilyHandle entries, ColumnFamilyHandle members, WriteAheadLog log)
      throws RocksDBException, IOException {
    byte[] noted = database.get(members, FIRST_INDEX);
    try (RocksIterator all = database.newIterator(entries)) {
      if (noted != null) {
        log.restart(index(noted));
        all.seek(noted);
      } else {
        all.seekToFirst();
        if (all.isValid()) {
          log.restart(index(all.key()));
        }
      }
      List<WalEntry> batch = new ArrayList<>();
      int bytes = 0;
      while (all.isValid()) {
        boolean namesMembers = database.get(members, all.key()) != null;
        byte[] content = all.value();
        batch.add(new WalEntry(index(all.key()), namesMembers, content));
        bytes += content.length;
        if (bytes >= BATCH_BYTES) {
          log.append(batch);
          batch.clear();
          bytes = 0;
        }
        all.next();
      }
      all.status(); // a read that failed looks like an end, and must not pass for one
      log.append(batch);
    }
  }

  private static long index(byte[] key) {
    return ByteBuffer.wrap(key).getLong();
  }
}
