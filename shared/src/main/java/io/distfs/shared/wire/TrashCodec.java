package io.distfs.shared.wire;

import static io.distfs.shared.wire.BytesCodec.NAME;
import static io.distfs.shared.wire.Codecs.list16;
import static io.distfs.shared.wire.Codecs.numbered;
import static io.distfs.shared.wire.IdCodec.INODE;

import io.distfs.shared.id.InodeId;
import io.distfs.shared.message.Footprint;
import io.distfs.shared.message.TrashChange;
import io.distfs.shared.message.TrashChange.Arrive;
import io.distfs.shared.message.TrashChange.Emptied;
import io.distfs.shared.message.TrashChange.EmptyPart;
import io.distfs.shared.message.TrashChange.Item;
import io.distfs.shared.message.TrashChange.Move;
import io.distfs.shared.message.TrashChange.Purge;
import io.distfs.shared.message.TrashChange.Step;
import java.util.List;

/** Bytes of a {@link TrashChange}. Stateless. */
final class TrashCodec {
  static final Union<TrashChange> CHANGE =
      Union.of("trash change", TrashChange.class)
          .add(1, Move.class, TrashCodec::move)
          .add(2, Purge.class, TrashCodec::purge)
          .add(3, TrashChange.Empty.class, TrashCodec::empty)
          .add(4, Emptied.class, io -> new Emptied(io.u63("request", Emptied::request)))
          .add(5, Arrive.class, TrashCodec::arrive)
          .add(6, EmptyPart.class, TrashCodec::emptyPart)
          .build();

  private static final Codec<Step.Kind> STEP_KIND =
      numbered("step", 0, List.of(Step.Kind.values()));
  private static final Codec<List<InodeId>> DIRECTORIES =
      list16("inodes", TrashChange.DIRECTORIES_MAX, INODE);

  private TrashCodec() {}

  private static Move move(FieldIo<Move> io) {
    return new Move(
        io.field(list16("inodes", TrashChange.ITEMS_MAX, INODE), Move::removed),
        io.field(DIRECTORIES, Move::directories));
  }

  private static Purge purge(FieldIo<Purge> io) {
    return new Purge(
        io.field(list16("entries", TrashChange.ITEMS_MAX, TrashCodec::item), Purge::items),
        io.field(DIRECTORIES, Purge::directories));
  }

  private static Item item(FieldIo<Item> io) {
    return new Item(
        io.field(INODE, Item::directory), io.field(NAME, Item::name), io.field(INODE, Item::inode));
  }

  private static TrashChange.Empty empty(FieldIo<TrashChange.Empty> io) {
    return new TrashChange.Empty(io.u63("seconds", TrashChange.Empty::olderThanSeconds));
  }

  private static Arrive arrive(FieldIo<Arrive> io) {
    return new Arrive(
        io.field(list16("steps", TrashChange.ITEMS_MAX, TrashCodec::step), Arrive::steps),
        io.field(list16("inodes", TrashChange.CHANGED_MAX, INODE), Arrive::inodes),
        io.field(list16("names", TrashChange.CHANGED_MAX, TrashCodec::entry), Arrive::names));
  }

  private static Step step(FieldIo<Step> io) {
    return new Step(
        io.field(STEP_KIND, Step::kind),
        io.field(INODE, Step::inode),
        io.u63("run", Step::run),
        io.u63("number", Step::number));
  }

  private static Footprint.Entry entry(FieldIo<Footprint.Entry> io) {
    return new Footprint.Entry(
        io.field(INODE, Footprint.Entry::directory), io.field(NAME, Footprint.Entry::name));
  }

  private static EmptyPart emptyPart(FieldIo<EmptyPart> io) {
    return new EmptyPart(
        io.u63("seconds", EmptyPart::olderThanSeconds),
        io.field(INODE, EmptyPart::directory),
        io.i64(EmptyPart::owner));
  }
}
