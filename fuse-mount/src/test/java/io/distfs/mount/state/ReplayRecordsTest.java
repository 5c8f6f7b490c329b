package io.distfs.mount.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.distfs.client.journal.ReplayRecord;
import io.distfs.client.journal.ReplayRecord.Chunk;
import io.distfs.client.journal.ReplayRecord.Damaged;
import io.distfs.client.journal.StateJournal;
import io.distfs.client.journal.StateRecord;
import io.distfs.shared.fs.ByteRange;
import io.distfs.shared.fs.Timestamp;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.id.SessionId;
import io.distfs.shared.message.Mutation;
import io.distfs.shared.wire.WireWriter;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class ReplayRecordsTest {
  private static final InodeId INODE = new InodeId(9);
  private static final SessionId SESSION = new SessionId(5);
  private static final Timestamp TIME = new Timestamp(1, 2);
  private static final int HEADER_BYTES = 24;

  /** The bodies of format 1, which the next release must read. */
  private static final Map<ReplayRecord, String> SAMPLES =
      Map.ofEntries(
          Map.entry(
              new ReplayRecord.Change(1, 2, new Mutation.CloseSession(), List.of(), List.of(3L), 4),
              "01 0100000000000000 0200000000000000 0d 0000 0100 0300000000000000 0400000000000000"),
          Map.entry(
              new Chunk(
                  2,
                  INODE,
                  3,
                  4,
                  List.of(new ByteRange(5, 6)),
                  true,
                  new ReplayRecord.Append(1, 2, 3, 4)),
              "02 0200000000000000 0900000000000000 03000000 0400000000000000 0100 0500000000000000 0600000000000000 01"
                  + " 01 0100000000000000 0200000000000000 0300000000000000 0400000000000000"),
          Map.entry(
              new ReplayRecord.Reservation(3, new Mutation.Allocate(INODE, 1, 2, 3, 0, TIME)),
              "03 0300000000000000 1f 0900000000000000 01000000 0200000000000000 0300000000000000 0000000000000000 0100000000000000 02000000"),
          Map.entry(
              new ReplayRecord.DirtyFile(INODE, 1, 2, TIME, TIME, 3),
              "04 0900000000000000 0100000000000000 0200000000000000 0100000000000000 02000000 0100000000000000 02000000 01 03000000"),
          Map.entry(new ReplayRecord.Barrier(INODE, 1), "05 0900000000000000 0100000000000000"),
          Map.entry(
              new ReplayRecord.Origin(SESSION, new UUID(0, 0), true),
              "06 0500000000000000 00000000000000000000000000000000 01"),
          Map.entry(
              new ReplayRecord.Numbers(SESSION, 1, 2),
              "07 0500000000000000 0100000000000000 0200000000000000"),
          Map.entry(
              new ReplayRecord.Sent(1, true, List.of(2L), new ReplayRecord.Applied(3, null)),
              "08 0100000000000000 01 0100 0200000000000000 01 0300000000000000 00 00"),
          Map.entry(
              new ReplayRecord.Applied(1, INODE), "09 0100000000000000 01 0900000000000000 00"),
          Map.entry(new ReplayRecord.Locked(SESSION, 1), "0a 0500000000000000 0100000000000000"),
          Map.entry(new ReplayRecord.Attempt(1, 2, true), "0b 0100000000000000 02000000 01"),
          Map.entry(new Damaged(1, 2), "0c 0100000000000000 0200000000000000"),
          Map.entry(new ReplayRecord.Unlinked(INODE), "0d 0900000000000000"),
          Map.entry(
              new ReplayRecord.Adopter(SESSION, new UUID(0, 0)),
              "0e 0500000000000000 00000000000000000000000000000000"));

  private final ByteBuffer memory = ByteBuffer.allocate(1 << 16);

  private RecordSlots writer() {
    RecordSlots slots = new RecordSlots(memory, new ReplayCodec());
    var _ = slots.load();
    slots.beginWriting();
    return slots;
  }

  private static Chunk chunk(long position, int ranges) {
    List<ByteRange> all =
        LongStream.range(0, ranges).mapToObj(i -> new ByteRange(2 * i, 1)).toList();
    return new Chunk(position, INODE, 0, 0, all, false, null);
  }

  @Test
  void everyRecordKeepsItsFormat() {
    SAMPLES.forEach(
        (record, hex) -> {
          WireWriter out = new WireWriter();
          new ReplayCodec().write(out, record);
          assertThat(HexFormat.of().formatHex(out.toByteArray(), HEADER_BYTES, out.size()))
              .isEqualTo(hex.replace(" ", ""));
        });
    SAMPLES.keySet().forEach(writer()::put);
    assertThat(writer().load()).containsExactlyInAnyOrderElementsOf(SAMPLES.keySet());
  }

  @Test
  void noFlippedBitYieldsAnotherRecord() {
    writer().put(chunk(7, 1));
    int copyBytes = memory.getInt(0);
    for (int bit = 8 * 8; bit < 8 * (8 + copyBytes); bit++) {
      byte before = memory.get(bit / 8);
      memory.put(bit / 8, (byte) (before ^ (1 << (bit % 8))));
      assertThat(writer().load().getFirst())
          .isIn(chunk(7, 1), new Damaged(0, 7), new Damaged(0, 0));
      memory.put(bit / 8, before);
    }
    memory.put(8 + HEADER_BYTES + 1, (byte) 8);
    assertThat(writer().load()).containsExactly(new Damaged(0, 7));
  }

  @Test
  void aDamagedSlotHidesNoneBeforeIt() {
    RecordSlots slots = writer();
    slots.put(chunk(1, 1));
    slots.put(chunk(2, 1));
    int second = 8 + 2 * memory.getInt(0);
    memory.putInt(second, -1);
    assertThat(writer().load()).containsExactly(chunk(1, 1), new Damaged(second, 0));
  }

  @Test
  void aRecordThatHasOutgrownItsSlotCountsOnce() {
    RecordSlots slots = writer();
    slots.put(chunk(1, 1));
    slots.put(chunk(1, 100));
    memory.putInt(Integer.BYTES, 1); // the writer died before it freed the small slot
    RecordSlots successor = writer();
    assertThat(successor.load()).containsExactly(chunk(1, 100));
    successor.remove(ReplayRecord.Entry.key(1));
    assertThat(writer().load()).isEmpty();
  }

  @Test
  void droppedSlotsDoNotComeBack() {
    RecordSlots slots = writer();
    LongStream.range(1, 20).forEach(position -> slots.put(chunk(position, 1)));
    LongStream.range(2, 20).forEach(position -> slots.remove(ReplayRecord.Entry.key(position)));
    assertThat(slots.dropFreeTail()).isLessThan(512);
    slots.put(chunk(30, 20));
    assertThat(writer().load()).containsExactly(chunk(1, 1), chunk(30, 20));
  }

  @Test
  void aSuccessorFindsTheChunksOfAWriteBufferOfAnySize() {
    MountState state = MountState.create();
    int index = (int) ((64L << 30) / StateJournal.CHUNK_BYTES);
    state.records().chunk(index).putLong(8, 42);
    state.records().trim();
    assertThat(journalOf(state, 0).chunk(index).getLong(8)).isEqualTo(42);
    state.records().discardChunk(index);
    assertThat(state.records().chunk(index).getLong(8)).isZero();
  }

  @Test
  void recordsDoNotCountAfterADaemonThatDoesNotKnowThem() {
    MountState state = MountState.create();
    var mark = new StateRecord.Dirty(INODE, true, null);
    state.records().put(mark);
    state.records().put(chunk(1, 1));
    assertThat(journalOf(state, 0).load()).containsExactly(mark, chunk(1, 1));

    MountJournal afterRollback = journalOf(state, 1);
    assertThat(afterRollback.load()).containsExactly(mark);
    afterRollback.begin(2, 0);
    assertThat(afterRollback.load()).containsExactly(mark);
  }

  @Test
  void aSuccessorGivesBackTheChunksWithoutARecord() {
    MountState state = MountState.create();
    state.records().chunk(0).putLong(0, 1);
    state.records().chunk(1).putLong(0, 2);
    state.records().put(chunk(1, 1));
    state.begin(1);
    assertThat(state.records().chunk(0).getLong(0)).isOne();
    assertThat(state.records().chunk(1).getLong(0)).isZero();
  }

  /** As a successor sees it, whose predecessor had this incarnation. */
  private static MountJournal journalOf(MountState state, long incarnation) {
    MemorySegment header = state.map(0, 1 << 20);
    return new MountJournal(
        state::map,
        Arena.ofAuto().allocateFrom(ValueLayout.JAVA_LONG, incarnation),
        header.asSlice(160),
        header.asSlice(64 << 10));
  }
}
