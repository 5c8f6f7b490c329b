package io.distfs.mount.state;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distfs.client.journal.StateRecord;
import io.distfs.client.machine.KnownServers;
import io.distfs.client.machine.MachineSnapshot;
import io.distfs.shared.error.Errno;
import io.distfs.shared.fs.ByteString;
import io.distfs.shared.fs.FileLock;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.id.SessionId;
import io.distfs.shared.message.DelegationChange;
import io.distfs.shared.wire.WireReader;
import java.lang.foreign.Arena;
import java.nio.ByteBuffer;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class MountStateTest {
  private static final InodeId INODE = new InodeId(9);
  private static final SessionId SESSION = new SessionId(5);
  private static final FileLock LOCK =
      new FileLock(FileLock.Kind.RECORD, FileLock.Mode.SHARED, 1, 2, 3, 4);

  /** Format 1, which later releases must read. */
  private static final Map<StateRecord, String> SAMPLES =
      Map.ofEntries(
          Map.entry(new StateRecord.Remembered(1), "10 0100000000000000"),
          Map.entry(
              new StateRecord.Session(SESSION, new UUID(0, 0), 7, true),
              "01 0500000000000000 00000000000000000000000000000000 0700000000000000 01"),
          Map.entry(
              new StateRecord.FileHandle(
                  1, 2, new StateRecord.Open(INODE, 3, 4, true, false, null)),
              "02 0100000000000000 0200000000000000 0900000000000000 0300000000000000 04000000 01 00 0000000000000000"),
          Map.entry(
              new StateRecord.DirectoryHandle(1, 2, INODE),
              "03 0100000000000000 0200000000000000 0900000000000000"),
          Map.entry(
              new StateRecord.LockOwner(SESSION, INODE, 1, FileLock.Kind.FLOCK, 2, false),
              "04 0500000000000000 0900000000000000 0100000000000000 01 0200000000000000 00"),
          Map.entry(new StateRecord.LostLocks(INODE, 1), "05 0900000000000000 0100000000000000"),
          Map.entry(
              new StateRecord.Delegation(SESSION, new DelegationChange.Return(INODE, 1, List.of())),
              "06 0500000000000000 0900000000000000 0100000000000000 00"),
          Map.entry(
              new StateRecord.Dirty(INODE, true, InodeId.ROOT),
              "07 0900000000000000 01 0100000000000000"),
          Map.entry(
              new StateRecord.Errors(INODE, 2, Errno.EIO, true),
              "08 0900000000000000 0200000000000000 05000000 01"),
          Map.entry(
              new StateRecord.ErrorCursor(1, 2, 3, 4, 5),
              "09 0100000000000000 0200000000000000 0300000000000000 0400000000000000 0500000000000000"),
          Map.entry(
              new StateRecord.LossCursor(INODE, 1, 2),
              "0a 0900000000000000 0100000000000000 0200000000000000"),
          Map.entry(new StateRecord.Fence(INODE, true), "0b 0900000000000000 01"),
          Map.entry(new StateRecord.UnsavedLine(2, "a"), "0c 02000000 0100 61"),
          Map.entry(new StateRecord.SnapshotHash(1, 2), "0d 01000000 0200000000000000"),
          Map.entry(new StateRecord.DirectoryNode(1, 2), "0e 0100000000000000 0200000000000000"),
          Map.entry(new StateRecord.Request(1, ByteString.of("a")), "0f 0100000000000000 0100 61"));

  private final ByteBuffer memory = ByteBuffer.allocate(1 << 16);

  private RecordSlots writer() {
    RecordSlots slots = new RecordSlots(memory, new RecordCodec());
    var _ = slots.load();
    slots.beginWriting();
    return slots;
  }

  @Test
  void everyRecordKeepsItsFormat() {
    assertThat(SAMPLES)
        .hasSameSizeAs(
            Stream.of(StateRecord.class.getPermittedSubclasses()).filter(Class::isRecord).toList());
    SAMPLES.forEach(
        (record, hex) ->
            assertThat(
                    new RecordCodec()
                        .read(ByteBuffer.wrap(HexFormat.of().parseHex(hex.replace(" ", ""))), 0))
                .isEqualTo(record));
    SAMPLES.keySet().forEach(writer()::put);
    assertThat(writer().load()).containsExactlyInAnyOrderElementsOf(SAMPLES.keySet());
  }

  @Test
  void theLargestRecordsFit() {
    RecordSlots slots = writer();
    var delegation =
        new StateRecord.Delegation(
            SESSION,
            new DelegationChange.Return(
                INODE, 1, Collections.nCopies(DelegationChange.LOCKS_MAX, LOCK)));
    slots.put(delegation);
    slots.put(new StateRecord.UnsavedLine(0, Character.toString(0x1F600).repeat(4000)));

    assertThat(slots.load()).hasSize(2).contains(delegation);
  }

  @Test
  void slotsAreReusedThroughManyDaemons() {
    Map<StateRecord.Key, StateRecord> model = new HashMap<>();
    Random random = new Random(1);
    for (int daemon = 0; daemon < 100; daemon++) {
      RecordSlots slots = writer();
      for (int i = 0; i < 100; i++) {
        var record =
            new StateRecord.LostLocks(new InodeId(1 + random.nextInt(100)), random.nextLong());
        if (random.nextBoolean()) {
          slots.put(record);
          model.put(record.key(), record);
        } else {
          slots.remove(record.key());
          model.remove(record.key());
        }
      }
      assertThat(new HashSet<>(new RecordSlots(memory, new RecordCodec()).load()))
          .isEqualTo(new HashSet<>(model.values()));
    }
  }

  @Test
  void aWriteWithoutItsLastStoreLeavesTheOldRecord() {
    RecordSlots slots = writer();
    slots.put(new StateRecord.LostLocks(INODE, 1));
    int selector = memory.getInt(Integer.BYTES);
    slots.put(new StateRecord.LostLocks(INODE, 2));
    memory.putInt(Integer.BYTES, selector);

    assertThat(slots.load()).containsExactly(new StateRecord.LostLocks(INODE, 1));
  }

  @Test
  void handlesLeaveRoomForMarks() {
    RecordSlots slots = writer();
    assertThatThrownBy(
            () ->
                LongStream.range(0, 1000)
                    .forEach(
                        handle -> slots.put(new StateRecord.DirectoryHandle(handle, 0, INODE))))
        .hasMessageContaining("ENFILE");
    slots.put(new StateRecord.Dirty(INODE, true, null));

    assertThat(slots.load()).contains(new StateRecord.Dirty(INODE, true, null));
  }

  @Test
  void onlyOneProcessOwnsTheState() {
    MountState state = MountState.create();
    assertThat(state.seize(state.owner())).as("from a live owner").isFalse();
    long before = state.records().changes();
    state.records().put(new StateRecord.Fence(INODE, true));
    assertThat(state.handTo(ProcessIdentity.NONE, before)).as("after a change").isFalse();
    assertThat(state.handTo(ProcessIdentity.NONE, state.records().changes())).isTrue();
    state.records().remove(StateRecord.Fence.key(INODE, true));
    assertThat(state.records().load()).hasSize(1);
    assertThat(List.of(state.seize(ProcessIdentity.NONE), state.seize(ProcessIdentity.NONE)))
        .containsExactly(true, false);
    assertThatThrownBy(() -> MountState.open(state.descriptor()))
        .hasMessageContaining("has format 0000");
  }

  private static RecordedSettings settings(String value) {
    return new RecordedSettings(
        "s",
        "j",
        List.of("ro"),
        Map.of("k", value),
        new MachineSnapshot(null, Map.of("c", List.of(new KnownServers.Server("a", "b")))));
  }

  @Test
  void settingsKeepTheirFormat() {
    String sample = "730a 6a0a 0100 0200726f 0100 01006b 010076 00 0100 010063 0100 010061 010062";
    byte[] bytes = HexFormat.of().parseHex(sample.replace(" ", ""));
    assertThat(RecordedSettings.read(new WireReader("sample", ByteBuffer.wrap(bytes))))
        .isEqualTo(settings("v"));
  }

  @Test
  void aSuccessorsSettingsCountOnlyOnceItIsTheOwner() {
    MountState state = MountState.create();
    assertThat(state.settings()).isNull();
    state.recordSettings(settings("old"));
    assertThat(state.handTo(ProcessIdentity.NONE, state.records().changes())).isTrue();
    state.recordSettings(settings("new"));
    assertThat(state.settings()).isEqualTo(settings("old"));
    assertThat(state.seize(ProcessIdentity.NONE)).isTrue();
    state.begin(state.nextIncarnation());
    assertThat(state.settings()).isEqualTo(settings("new"));
  }

  @Test
  void aDaemonThatRecordsNoSettingsOutdatesThoseOfItsPredecessor() {
    var area =
        new SettingsArea(
            Arena.ofAuto().allocate(16, 8), Arena.ofAuto().allocate(SettingsArea.BYTES));
    area.write(SettingsArea.encode(settings("v")), 3);
    assertThat(area.read(3)).isEqualTo(settings("v"));
    assertThat(area.read(4)).isNull();
  }

  @Test
  void theFifthDeathInAMinuteIsOneTooMany() {
    MountState state = MountState.create();
    assertThat(
            LongStream.of(1, 30, 30, 40, 50, 62, 63, 63)
                .mapToObj(
                    second ->
                        state.admitsDeath(
                            new ProcessIdentity(second), TimeUnit.SECONDS.toNanos(second))))
        .containsExactly(true, true, true, true, true, true, false, false);
  }
}
