package io.distfs.shared.wire;

import io.distfs.shared.cluster.ClusterMap;
import io.distfs.shared.fs.BlockInfo;
import io.distfs.shared.id.ServerId;
import io.distfs.shared.message.HealingChange;
import io.distfs.shared.message.LostCopies;
import io.distfs.shared.message.ServerStatus;
import io.distfs.shared.message.StoreReport;
import java.util.ArrayList;
import java.util.List;

/** Encodes the commands and report fields of self-healing. Stateless. */
final class HealingCodec {
  private static final int UPDATE_REPLICAS = 1;
  private static final int MARK_BAD = 2;
  private static final int SET_OUT = 3;
  private static final int SET_DRAINING = 4;
  private static final int SET_QUIET = 5;
  private static final int SET_PLACEMENT = 6;
  private static final int LEAVE = 7;
  private static final int RETIRE = 8;
  private static final int MOVE_UPLOADS = 9;

  private static final int UPDATE_BYTES_MIN = 2 * Long.BYTES + 2;
  private static final int STATUS_BYTES = Short.BYTES + 2;

  private HealingCodec() {}

  static void write(WireWriter writer, HealingChange change) {
    switch (change) {
      case HealingChange.UpdateReplicas(var updates) -> {
        writer.u8(UPDATE_REPLICAS);
        writer.count16("updates", updates.size(), HealingChange.UpdateReplicas.ROWS_MAX);
        Decoding.writeAll(writer, updates, HealingCodec::writeUpdate);
      }
      case HealingChange.MarkBad(LostCopies replicas) -> {
        writer.u8(MARK_BAD);
        CopyCodec.writeLost(writer, replicas);
      }
      case HealingChange.SetOut set -> {
        writeHead(writer, SET_OUT, set.server());
        writer.flag(set.out());
      }
      case HealingChange.SetDraining set -> {
        writeHead(writer, SET_DRAINING, set.server());
        writer.flag(set.draining());
      }
      case HealingChange.SetQuiet set -> {
        writeHead(writer, SET_QUIET, set.server());
        writer.u63("seconds", set.seconds());
      }
      case HealingChange.SetPlacement set -> {
        writeHead(writer, SET_PLACEMENT, set.server());
        writer.u16(set.weight());
        writer.text("domain", set.domain());
      }
      case HealingChange.Leave leave -> {
        writeHead(writer, LEAVE, leave.server());
        writer.u63("epoch", leave.epoch());
      }
      case HealingChange.MoveUploads move -> {
        writer.u8(MOVE_UPLOADS);
        CopyCodec.writeUploads(writer, move);
      }
      case HealingChange.Retire retire -> writeHead(writer, RETIRE, retire.server());
    }
  }

  private static void writeHead(WireWriter writer, int tag, ServerId server) {
    writer.u8(tag);
    IdCodec.write(writer, server);
  }

  static HealingChange readChange(WireReader reader) {
    int tag = reader.u8();
    return switch (tag) {
      case UPDATE_REPLICAS -> {
        int count =
            reader.count16("updates", HealingChange.UpdateReplicas.ROWS_MAX, UPDATE_BYTES_MIN);
        yield new HealingChange.UpdateReplicas(
            Decoding.readAll(reader, count, HealingCodec::readUpdate));
      }
      case MARK_BAD -> new HealingChange.MarkBad(CopyCodec.readLost(reader));
      case SET_OUT -> new HealingChange.SetOut(IdCodec.readServer(reader), reader.flag("out"));
      case SET_DRAINING ->
          new HealingChange.SetDraining(IdCodec.readServer(reader), reader.flag("draining"));
      case SET_QUIET ->
          new HealingChange.SetQuiet(IdCodec.readServer(reader), reader.u63("seconds"));
      case SET_PLACEMENT ->
          new HealingChange.SetPlacement(
              IdCodec.readServer(reader), reader.u16(), reader.text("domain"));
      case LEAVE -> new HealingChange.Leave(IdCodec.readServer(reader), reader.u63("epoch"));
      case MOVE_UPLOADS -> CopyCodec.readUploads(reader);
      case RETIRE -> new HealingChange.Retire(IdCodec.readServer(reader));
      default -> throw reader.unknown("healing change", tag);
    };
  }

  private static void writeUpdate(WireWriter writer, HealingChange.ReplicaUpdate update) {
    IdCodec.write(writer, update.block());
    writer.u63("version", update.version());
    IdCodec.writeServers(writer, update.verified(), BlockInfo.REPLICAS_MAX);
    IdCodec.writeServers(writer, update.dropped(), BlockInfo.REPLICAS_MAX);
  }

  private static HealingChange.ReplicaUpdate readUpdate(WireReader reader) {
    return new HealingChange.ReplicaUpdate(
        IdCodec.readBlock(reader),
        reader.u63("version"),
        IdCodec.readServers(reader, BlockInfo.REPLICAS_MAX),
        IdCodec.readServers(reader, BlockInfo.REPLICAS_MAX));
  }

  static void writeStore(WireWriter writer, StoreReport report) {
    writer.u63("epoch", report.epoch());
    writer.text("domain", report.domain());
    writer.flag(report.inventoried());
    writer.u31("uploads", report.uploads(), Integer.MAX_VALUE);
    writer.u63("uncommitted block", report.uncommittedBlock());
    if (report.lacksDisk() || report.repairCopies() > 1) {
      writer.flag(report.lacksDisk());
    }
    if (report.repairCopies() > 1) {
      writer.u8(report.repairCopies());
    }
  }

  static StoreReport readStore(WireReader reader) {
    return new StoreReport(
        reader.u63("epoch"),
        reader.text("domain"),
        reader.flag("inventoried"),
        reader.u31("uploads", Integer.MAX_VALUE),
        reader.u63("uncommitted block"),
        reader.remaining() > 0 && reader.flag("lacks a disk"),
        reader.remaining() > 0 ? Math.max(1, reader.u8()) : 1);
  }

  static void writeStatuses(WireWriter writer, List<ServerStatus> statuses) {
    writer.count16("server states", statuses.size(), ClusterMap.SERVERS_MAX);
    for (ServerStatus status : statuses) {
      IdCodec.write(writer, status.server());
      writer.u8(status.state().number());
      writer.flag(status.voter());
    }
  }

  /**
   * Omits servers in a state of a later version: mounts read this message too, and must not fail.
   */
  static List<ServerStatus> readStatuses(WireReader reader) {
    List<ServerStatus> statuses = new ArrayList<>();
    for (int left = reader.count16("server states", ClusterMap.SERVERS_MAX, STATUS_BYTES);
        left > 0;
        left--) {
      ServerId server = IdCodec.readServer(reader);
      ServerStatus.State state = ServerStatus.State.of(reader.u8());
      boolean voter = reader.flag("voter");
      if (state != null) {
        statuses.add(new ServerStatus(server, state, voter));
      }
    }
    return statuses;
  }
}
