package io.distfs.server.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.alipay.sofa.jraft.conf.Configuration;
import com.alipay.sofa.jraft.conf.ConfigurationManager;
import com.alipay.sofa.jraft.entity.EnumOutter.EntryType;
import com.alipay.sofa.jraft.entity.LogEntry;
import com.alipay.sofa.jraft.entity.LogId;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.entity.codec.v2.LogEntryV2CodecFactory;
import com.alipay.sofa.jraft.error.LogEntryCorruptedException;
import com.alipay.sofa.jraft.option.LogStorageOptions;
import com.alipay.sofa.jraft.option.RaftOptions;
import com.alipay.sofa.jraft.storage.LogStorage;
import com.alipay.sofa.jraft.storage.impl.RocksDBLogStorage;
import io.distfs.shared.error.FsException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What JRaft expects of its log, and the log of earlier versions. */
class LogStoreTest {
  private static final List<PeerId> MEMBERS =
      List.of(new PeerId("server-1", 1), new PeerId("server-2", 1));

  @TempDir Path folder;

  private ConfigurationManager members = new ConfigurationManager();

  private LogStorage open(LogStorage log) {
    members = new ConfigurationManager();
    LogStorageOptions options = new LogStorageOptions();
    options.setGroupId("log-store-test");
    options.setConfigurationManager(members);
    options.setLogEntryCodecFactory(LogEntryV2CodecFactory.getInstance());
    assertThat(log.init(options)).isTrue();
    return log;
  }

  private LogStorage open() {
    return open(new LogStore(new RaftFolder(folder).log(), true));
  }

  private static LogEntry data(long index) {
    LogEntry entry = new LogEntry(EntryType.ENTRY_TYPE_DATA);
    entry.setId(new LogId(index, 3));
    entry.setData(ByteBuffer.wrap(new byte[9]));
    return entry;
  }

  private static LogEntry naming(long index) {
    LogEntry entry = new LogEntry(EntryType.ENTRY_TYPE_CONFIGURATION);
    entry.setId(new LogId(index, 3));
    entry.setPeers(MEMBERS);
    return entry;
  }

  private static void write(LogStorage log, long last) {
    for (long index = 1; index <= last; index++) {
      assertThat(log.appendEntry(index % 100 == 0 ? naming(index) : data(index))).isTrue();
    }
  }

  private void requireEntries(LogStorage log, long first, long last) {
    assertThat(log.getFirstLogIndex()).isEqualTo(first);
    assertThat(log.getLastLogIndex()).isEqualTo(last);
    assertThat(log.getEntry(first - 1)).isNull();
    assertThat(log.getEntry(last + 1)).isNull();
    for (long index = first; index <= last; index++) {
      LogEntry entry = Objects.requireNonNull(log.getEntry(index));
      assertThat(entry.getId()).isEqualTo(new LogId(index, 3));
    }
    assertThat(members.getLastConfiguration().getId()).isEqualTo(new LogId(200, 3));
    assertThat(members.getLastConfiguration().getConf()).isEqualTo(new Configuration(MEMBERS));
    assertThat(log.appendEntry(data(last + 1))).isTrue();
    assertThat(log.getLastLogIndex()).isEqualTo(last + 1);
  }

  @Test
  void entriesAndMembersAreThereAfterAStart() {
    LogStorage log = open();
    write(log, 300);
    assertThat(log.truncateSuffix(290)).isTrue();
    log.shutdown();
    LogStorage again = open();
    requireEntries(again, 1, 290);
    again.shutdown();
  }

  /** As servers wrote it that kept their log in RocksDB. */
  @Test
  void logOfAnEarlierVersionIsTakenOver() throws IOException {
    Path old = Files.createDirectory(folder.resolve("log"));
    LogStorage before = open(new RocksDBLogStorage(old.toString(), new RaftOptions()));
    write(before, 300);
    assertThat(before.truncatePrefix(150)).isTrue();
    assertThat(before.truncateSuffix(290)).isTrue();
    before.shutdown();
    Path _ = Files.createFile(Files.createDirectory(folder.resolve("meta")).resolve("raft_meta"));
    new RaftFolder(folder).requireMemory(290);
    new RaftFolder(folder).create();
    assertThat(old).doesNotExist();
    LogStorage after = open();
    requireEntries(after, 150, 290);
    after.shutdown();
    new RaftFolder(folder).requireMemory(290);
  }

  /** A crash between the copy's commit and the removal of the old log. */
  @Test
  void oldLogBesideItsCopyIsNotTakenOverAgain() throws IOException {
    LogStorage log = open();
    write(log, 5);
    log.shutdown();
    Path old = Files.createDirectory(folder.resolve("log"));
    LogStorage before = open(new RocksDBLogStorage(old.toString(), new RaftOptions()));
    write(before, 3);
    before.shutdown();
    new RaftFolder(folder).create();
    assertThat(old).doesNotExist();
    LogStorage again = open();
    assertThat(again.getLastLogIndex()).isEqualTo(5);
    again.shutdown();
  }

  @Test
  void emptyLogWithABeginningHasNoEnd() {
    LogStorage log = open();
    assertThat(log.getFirstLogIndex()).isEqualTo(1);
    assertThat(log.getLastLogIndex()).isZero();
    assertThat(log.appendEntries(List.of(data(1), data(2)))).isEqualTo(2);
    assertThat(log.reset(50)).isTrue();
    assertThat(log.getLastLogIndex()).isZero();
    log.shutdown();
    LogStorage again = open();
    assertThat(again.getFirstLogIndex()).isEqualTo(50);
    assertThat(again.getLastLogIndex()).isZero();
    again.shutdown();
    assertThat(again.appendEntry(data(50))).as("closed").isFalse();
  }

  /** JRaft takes an entry that is not there for one of term 0, and cuts off what follows. */
  @Test
  void entryThatCannotBeReadIsToldAndNeverTakenForNone() throws IOException {
    LogStore log = new LogStore(new RaftFolder(folder).log(), true);
    List<FsException> told = new ArrayList<>();
    log.onDamage(told::add);
    write(open(log), 5);
    WalDamage.flip(new RaftFolder(folder).log(), 3, 5);
    assertThat(Objects.requireNonNull(log.getEntry(2)).getId()).isEqualTo(new LogId(2, 3));
    assertThatThrownBy(() -> log.getEntry(3)).isInstanceOf(LogEntryCorruptedException.class);
    assertThat(told)
        .singleElement()
        .satisfies(e -> assertThat(e.detail()).contains("entry 3 of the Raft log"));
    log.shutdown();
    assertThatThrownBy(() -> log.getEntry(4)).hasMessageContaining("closed");
    assertThat(told).as("an end in order is no damage").hasSize(1);
  }

  @Test
  void damageAtTheRetentionMarkDoesNotStopTheMember() throws IOException {
    LogStore log = new LogStore(new RaftFolder(folder).log(), true);
    List<FsException> reported = new ArrayList<>();
    log.onDamage(reported::add);
    write(open(log), 5);
    WalDamage.flip(new RaftFolder(folder).log(), 3, 5);

    assertThat(log.termIfReadable(2)).isEqualTo(3);
    assertThat(log.termIfReadable(3)).isZero();
    assertThat(reported).isEmpty();
    log.shutdown();
  }
}
