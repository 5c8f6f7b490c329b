package io.distfs.client.file;

import io.distfs.client.lease.WriteLeases;
import io.distfs.client.loss.LossLedger;
import io.distfs.client.rescue.Rescue;

/** The parts of this package that the rest of the client calls. Each is thread-safe. */
public record FileServices(
    OpenFiles opens,
    FileIo io,
    FileSync sync,
    FileEvents events,
    CloseBarrier closeBarrier,
    FileTransfer transfer,
    Rescue rescue,
    LossLedger ledger,
    WriteLeases leases) {

  /**
   * Wires them to one set of open files.
   *
   * @param rescue takes the content that cannot be delivered
   */
  public static FileServices assemble(FileParts parts, Rescue rescue, MapSource prefetched) {
    var components = FileComponents.assemble(parts, rescue, prefetched);
    var events = new FileEvents(components);
    return new FileServices(
        components.opens(),
        new FileIo(components),
        new FileSync(components),
        events,
        components.closed(),
        new FileTransfer(components, events),
        rescue,
        parts.ledger(),
        parts.behind().leases());
  }
}
