package io.distfs.mount.state;

import static io.distfs.shared.wire.Codecs.I64;
import static io.distfs.shared.wire.Codecs.list16;
import static io.distfs.shared.wire.IdCodec.INODE;
import static io.distfs.shared.wire.IdCodec.SESSION;
import static io.distfs.shared.wire.TimestampCodec.TIME;

import io.distfs.client.journal.ReplayRecord;
import io.distfs.client.journal.ReplayRecord.Adopter;
import io.distfs.client.journal.ReplayRecord.Append;
import io.distfs.client.journal.ReplayRecord.Applied;
import io.distfs.client.journal.ReplayRecord.Attempt;
import io.distfs.client.journal.ReplayRecord.Barrier;
import io.distfs.client.journal.ReplayRecord.Change;
import io.distfs.client.journal.ReplayRecord.Chunk;
import io.distfs.client.journal.ReplayRecord.Damaged;
import io.distfs.client.journal.ReplayRecord.DirtyFile;
import io.distfs.client.journal.ReplayRecord.Entry;
import io.distfs.client.journal.ReplayRecord.Locked;
import io.distfs.client.journal.ReplayRecord.Numbers;
import io.distfs.client.journal.ReplayRecord.Origin;
import io.distfs.client.journal.ReplayRecord.Reservation;
import io.distfs.client.journal.ReplayRecord.Sent;
import io.distfs.client.journal.ReplayRecord.Unlinked;
import io.distfs.client.journal.StateRecord;
import io.distfs.shared.error.FsException;
import io.distfs.shared.fs.Attributes;
import io.distfs.shared.fs.ByteRange;
import io.distfs.shared.message.Mutation;
import io.distfs.shared.wire.AttributesCodec;
import io.distfs.shared.wire.Codec;
import io.distfs.shared.wire.FieldIo;
import io.distfs.shared.wire.MutationCodec;
import io.distfs.shared.wire.Union;
import io.distfs.shared.wire.WireReader;
import io.distfs.shared.wire.WireWriter;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.List;
import java.util.zip.CRC32C;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A {@link ReplayRecord} with a checksum. Stateless.
 *
 * <pre>
 *   i32 CRC32C of the rest | i32 length of the body | i64 order | i64 ~order | body: tag, fields
 * </pre>
 *
 * <p>The order is there twice, so that it is known of a damaged body which entries precede it.
 */
final class ReplayCodec implements RecordSlots.Format {
  private static final Logger LOG = LoggerFactory.getLogger(ReplayCodec.class);
  private static final int LENGTH = 4;
  private static final int ORDER = 8;
  private static final int INVERTED_ORDER = 16;
  private static final int BODY = 24;
  private static final int SLOT_BYTES_MIN = 128;
  private static final int LIST_MAX = 0xFFFF;

  private static final Codec<Integer> OWNER = Codec.of(WireWriter::i32, WireReader::i32);
  private static final Codec<List<Long>> POSITIONS = list16("positions", LIST_MAX, I64);

  private static final Codec<List<Attributes>> ATTRIBUTES =
      list16("inodes", LIST_MAX, Codec.of(AttributesCodec::write, AttributesCodec::read));

  private static final Codec<List<ByteRange>> RANGES =
      list16(
          "ranges",
          LIST_MAX,
          io -> new ByteRange(io.i64(ByteRange::offset), io.i64(ByteRange::length)));

  private static final Union<ReplayRecord> RECORD =
      Union.of("journal record", ReplayRecord.class)
          .add(1, Change.class, ReplayCodec::change)
          .add(2, Chunk.class, ReplayCodec::chunk)
          .add(3, Reservation.class, ReplayCodec::reservation)
          .add(4, DirtyFile.class, ReplayCodec::file)
          .add(
              5,
              Barrier.class,
              io -> new Barrier(io.field(INODE, Barrier::inode), io.i64(Barrier::position)))
          .add(
              6,
              Origin.class,
              io ->
                  new Origin(
                      io.field(SESSION, Origin::session),
                      io.uuid(Origin::nonce),
                      io.flag("isChecked", Origin::isChecked)))
          .add(
              7,
              Numbers.class,
              io ->
                  new Numbers(
                      io.field(SESSION, Numbers::session),
                      io.i64(Numbers::lowestOpen),
                      io.i64(Numbers::next)))
          .add(8, Sent.class, ReplayCodec::sent)
          .add(9, Applied.class, ReplayCodec::applied)
          .add(
              10,
              Locked.class,
              io -> new Locked(io.field(SESSION, Locked::session), io.i64(Locked::below)))
          .add(
              11,
              Attempt.class,
              io ->
                  new Attempt(
                      io.i64(Attempt::position),
                      io.i32(Attempt::steps),
                      io.flag("isSecond", Attempt::isSecond)))
          .add(12, Damaged.class, io -> new Damaged(io.i64(Damaged::id), io.i64(Damaged::order)))
          .add(13, Unlinked.class, io -> new Unlinked(io.field(INODE, Unlinked::inode)))
          .add(
              14,
              Adopter.class,
              io -> new Adopter(io.field(SESSION, Adopter::session), io.uuid(Adopter::nonce)))
          .build();

  @Override
  public void write(WireWriter out, StateRecord record) {
    long order =
        switch (record) {
          case Change change -> change.order();
          case Entry entry -> entry.position();
          default -> 0;
        };
    out.i64(0);
    out.i64(order);
    out.i64(~order);
    RECORD.write(out, (ReplayRecord) record);
  }

  @Override
  public int slotBytes(StateRecord record, int encodedBytes) {
    return Math.max(SLOT_BYTES_MIN, Integer.highestOneBit(encodedBytes - 1) * 2);
  }

  @Override
  public void seal(ByteBuffer copy, int encodedBytes) {
    copy.order(ByteOrder.LITTLE_ENDIAN).putInt(LENGTH, encodedBytes - BODY);
    copy.putInt(0, checksum(copy, encodedBytes - BODY));
  }

  private static int checksum(ByteBuffer copy, int bodyBytes) {
    CRC32C crc = new CRC32C();
    crc.update(copy.slice(LENGTH, BODY - LENGTH + bodyBytes));
    return (int) crc.getValue();
  }

  @Override
  public StateRecord read(ByteBuffer copy, int slot) {
    if (copy.capacity() < BODY) {
      return damagedSlot(slot);
    }
    int length = copy.order(ByteOrder.LITTLE_ENDIAN).getInt(LENGTH);
    try {
      if (length >= 0
          && length <= copy.capacity() - BODY
          && checksum(copy, length) == copy.getInt(0)) {
        return RECORD.read(new WireReader("journal record", copy.slice(BODY, length)));
      }
    } catch (FsException e) {
      LOG.error("the journal record at {} cannot be read: {}", slot, e.getMessage());
    }
    long order = copy.getLong(ORDER);
    return new Damaged(slot, order == ~copy.getLong(INVERTED_ORDER) ? order : 0);
  }

  @Override
  public StateRecord damagedSlot(int slot) {
    return new Damaged(slot, 0);
  }

  private static Change change(FieldIo<Change> io) {
    return new Change(
        io.i64(Change::position),
        io.i64(Change::order),
        io.field(MutationCodec.PART, Change::mutation),
        io.field(ATTRIBUTES, Change::after),
        io.field(POSITIONS, Change::chunks),
        io.i64(Change::request));
  }

  private static Chunk chunk(FieldIo<Chunk> io) {
    return new Chunk(
        io.i64(Chunk::position),
        io.field(INODE, Chunk::inode),
        io.i32(Chunk::index),
        io.i64(Chunk::base),
        io.field(RANGES, Chunk::ranges),
        io.flag("needsMerge", Chunk::needsMerge),
        io.<Append>optional("append", ReplayCodec::append, Chunk::append));
  }

  private static Append append(FieldIo<Append> io) {
    return new Append(
        io.i64(Append::first),
        io.i64(Append::offset),
        io.i64(Append::request),
        io.i64(Append::stamp));
  }

  private static Reservation reservation(FieldIo<Reservation> io) {
    return new Reservation(
        io.i64(Reservation::position),
        (Mutation.Allocate) io.field(MutationCodec.PART, Reservation::allocate));
  }

  private static DirtyFile file(FieldIo<DirtyFile> io) {
    return new DirtyFile(
        io.field(INODE, DirtyFile::inode),
        io.i64(DirtyFile::version),
        io.i64(DirtyFile::size),
        io.field(TIME, DirtyFile::mtime),
        io.field(TIME, DirtyFile::ctime),
        io.optional("owner", OWNER, DirtyFile::owner));
  }

  private static Sent sent(FieldIo<Sent> io) {
    return new Sent(
        io.i64(Sent::sequence),
        io.flag("isFlush", Sent::isFlush),
        io.field(POSITIONS, Sent::positions),
        io.<Applied>optional("applied", ReplayCodec::applied, Sent::applied));
  }

  private static Applied applied(FieldIo<Applied> io) {
    return new Applied(
        io.i64(Applied::request),
        io.optional("inode", INODE, Applied::inode),
        io.flag("isInDoubt", Applied::isInDoubt));
  }
}
