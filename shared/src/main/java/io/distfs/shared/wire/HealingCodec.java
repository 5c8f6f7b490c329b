package io.distfs.shared.wire;

import static io.distfs.shared.wire.Codecs.list16;
import static io.distfs.shared.wire.IdCodec.BLOCK;
import static io.distfs.shared.wire.IdCodec.REPLICAS;
import static io.distfs.shared.wire.IdCodec.SERVER;

import io.distfs.shared.message.HealingChange;
import io.distfs.shared.message.HealingChange.Leave;
import io.distfs.shared.message.HealingChange.MarkBad;
import io.distfs.shared.message.HealingChange.MoveUploads;
import io.distfs.shared.message.HealingChange.ReplicaUpdate;
import io.distfs.shared.message.HealingChange.Retire;
import io.distfs.shared.message.HealingChange.SetDraining;
import io.distfs.shared.message.HealingChange.SetOut;
import io.distfs.shared.message.HealingChange.SetPlacement;
import io.distfs.shared.message.HealingChange.SetQuiet;
import io.distfs.shared.message.HealingChange.UpdateReplicas;

/** Bytes of a {@link HealingChange}. Stateless. */
final class HealingCodec {
  static final Union<HealingChange> CHANGE =
      Union.of("healing change", HealingChange.class)
          .add(1, UpdateReplicas.class, HealingCodec::updateReplicas)
          .add(2, MarkBad.class, io -> new MarkBad(io.field(CopyCodec::lost, MarkBad::replicas)))
          .add(3, SetOut.class, HealingCodec::setOut)
          .add(4, SetDraining.class, HealingCodec::setDraining)
          .add(5, SetQuiet.class, HealingCodec::setQuiet)
          .add(6, SetPlacement.class, HealingCodec::setPlacement)
          .add(7, Leave.class, HealingCodec::leave)
          .add(8, Retire.class, io -> new Retire(io.field(SERVER, Retire::server)))
          .add(9, MoveUploads.class, CopyCodec::uploads)
          .build();

  private HealingCodec() {}

  private static UpdateReplicas updateReplicas(FieldIo<UpdateReplicas> io) {
    var updates = list16("updates", UpdateReplicas.ROWS_MAX, HealingCodec::update);
    return new UpdateReplicas(io.field(updates, UpdateReplicas::updates));
  }

  private static ReplicaUpdate update(FieldIo<ReplicaUpdate> io) {
    return new ReplicaUpdate(
        io.field(BLOCK, ReplicaUpdate::block),
        io.u63("version", ReplicaUpdate::version),
        io.field(REPLICAS, ReplicaUpdate::verified),
        io.field(REPLICAS, ReplicaUpdate::dropped));
  }

  private static SetOut setOut(FieldIo<SetOut> io) {
    return new SetOut(io.field(SERVER, SetOut::server), io.flag("out", SetOut::out));
  }

  private static SetDraining setDraining(FieldIo<SetDraining> io) {
    return new SetDraining(
        io.field(SERVER, SetDraining::server), io.flag("draining", SetDraining::draining));
  }

  private static SetQuiet setQuiet(FieldIo<SetQuiet> io) {
    return new SetQuiet(io.field(SERVER, SetQuiet::server), io.u63("seconds", SetQuiet::seconds));
  }

  private static SetPlacement setPlacement(FieldIo<SetPlacement> io) {
    return new SetPlacement(
        io.field(SERVER, SetPlacement::server),
        io.u16(SetPlacement::weight),
        io.text("domain", SetPlacement::domain));
  }

  private static Leave leave(FieldIo<Leave> io) {
    return new Leave(io.field(SERVER, Leave::server), io.u63("epoch", Leave::epoch));
  }
}
