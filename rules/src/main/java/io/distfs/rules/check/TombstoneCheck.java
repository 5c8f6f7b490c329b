package io.distfs.rules.check;

import io.distfs.rules.row.Records;
import io.distfs.rules.row.Tombstone;
import io.distfs.rules.row.TombstoneQueue;
import io.distfs.shared.id.SessionId;
import java.util.LinkedHashSet;
import java.util.Set;

/** The tombstones of expired sessions and their queue, given in key order. One run. */
final class TombstoneCheck {
  private final Inspection inspection;
  private final Records records;
  private final Set<SessionId> unqueued = new LinkedHashSet<>();
  private long entriesWanted;
  private long entries;

  TombstoneCheck(Inspection inspection) {
    this.inspection = inspection;
    this.records = inspection.records();
  }

  Tombstone tombstone(SessionId session, byte[] value) {
    Tombstone tombstone = Tombstone.decode(value);
    unqueued.add(session);
    if (records.session(session) != null || session.value() >= inspection.counters().nextSession) {
      inspection.problem("session " + session + " has a tombstone, but has not ended");
    }
    return tombstone;
  }

  void queued(long position) {
    TombstoneQueue queue = TombstoneQueue.read(records.reader());
    entriesWanted = queue.end() - queue.first();
    if (position >= queue.first() && position < queue.end()) {
      entries++;
      unqueued.remove(TombstoneQueue.at(records.reader(), position));
    } else if (position != TombstoneQueue.BOUNDS_POSITION) {
      inspection.problem("position " + position + " lies outside the queue of tombstones");
    }
  }

  void finish() {
    inspection.compare("length of the queue of tombstones", entriesWanted, entries);
    unqueued.forEach(
        session -> inspection.problem("tombstone of session " + session + " is not queued"));
  }
}
