package io.distfs.integration.coherence;

import io.distfs.integration.harness.SourceEdit;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A rule of leases that is taken out of the product's source, and the scene that shows it. */
public enum LeaseBug {
  /** A question is answered though somebody has dirty what it reads. */
  NOFLUSH(Scene.LOOK_AT_DIRTY),
  /** The leader reads anew only once. */
  ONCE(Scene.LOOK_THROUGH_TWO_WRITERS),
  /** A change leaves another's write lease. */
  NOGIVE(Scene.NEW_LEADER_AND_DIRTY),
  /** A change leaves others' read leases. */
  NOREAD(Scene.CHANGE_OF_LEASED),
  /** The file that loses its name is not checked. */
  VICTIM(Scene.UNLINK_OF_LEASED),
  /** A lease of what has changed since the snapshot: no message lies between the two. */
  SNAPSHOT(null),
  /** A lease, to read or to write, while another's change is on its way. */
  FLIGHT(Scene.LOOK_DURING_COMMIT),
  /** A lease while a recall of the same session is not answered. */
  PENDING(Scene.LOOK_DURING_RECALL),
  /** An answer is kept that a recall has overtaken. */
  OVERTAKE(Scene.ANSWER_AFTER_RECALL),
  /** An answer is kept that an own change has overtaken. */
  OWN(Scene.ANSWER_AFTER_OWN_CHANGE),
  /** An answer of another generation is kept; it is known by its number and by its time. */
  LATE(Scene.ANSWER_OF_OLD_LEADER),
  /** Lapsed leases are believed again; both sides guard against it. */
  REVIVE(Scene.END_OF_SILENCE),
  /** Memory is believed for twice as long without a leader. */
  TRUST(Scene.SILENCE),
  /** A new leader does not wait for the sessions. */
  GRACE(Scene.NEW_LEADER_UNHEARD),
  /** A session says that it began anew before its kernel has forgotten names. */
  HASTY(Scene.NEW_LEADER_AND_BELIEVED_NAME),
  /** Nobody waits for the names that another kernel believes. */
  NAME(Scene.UNLINK_OF_BELIEVED_NAME),
  /** An unlink is dirty while another kernel believes the name. */
  HELD(Scene.UNLINK_UNDER_WRITE_LEASES),
  /** Clean, though a command is not answered. */
  MARK(Scene.OUTCOME_AFTER_KEEP_ALIVE),
  /** Clean, though something is dirty. */
  DIRTYMARK(Scene.LOOK_AT_LONG_DIRTY),
  /** What one writer gives up counts for another with a lower number. */
  WHOSE(Scene.NEW_LEADER_AND_TWO_WRITERS);

  /** Null where it takes the simulation. */
  final @Nullable Scene scene;

  LeaseBug(@Nullable Scene scene) {
    this.scene = scene;
  }

  public List<SourceEdit> edits() {
    String table = "server/lease/LeaseTable";
    String sessions = "server/lease/LeaseSessions";
    String service = "server/frontend/QueryService";
    String reads = "client/lease/HeldLeases";
    String writes = "client/lease/WriteLeases";
    String keeper = "client/lease/LeaseKeeper";
    return switch (this) {
      case NOFLUSH -> List.of(edit(service, "rounds > 0 &&", "false &&"));
      case ONCE -> List.of(edit(service, "steps + 1", "1"));
      case NOGIVE -> List.of(edit(table, "|| hasConflictingWriter(change, inode)", ""));
      case NOREAD ->
          List.of(
              edit(
                  table,
                  "!readers(by, inode, change.contents().contains(inode)).isEmpty()",
                  "false"));
      case VICTIM ->
          List.of(edit("server/lease/ChangeGate", "touched.add(new Wanted(inode, true));", ""));
      case SNAPSHOT -> List.of(edit("server/lease/RecentChanges", "others <= index", "true"));
      case FLIGHT -> List.of(edit(table, "|| inFlight.hasOthers(session.id, inode)", ""));
      case PENDING -> List.of(edit(table, "|| session.recalls.isOpen(inode)) {", ") {"));
      case OVERTAKE -> List.of(edit(reads, "released.note(inode, clock.nanos());", ""));
      case OWN ->
          List.of(
              edit(
                  "client/cache/AttributeCache",
                  "known.attributes.version() > attributes.version()",
                  "false"));
      case LATE ->
          List.of(
              edit(reads, "&& generation.equals(now.generation)", ""),
              edit(
                  reads,
                  "&& askedNanos - now.sinceNanos >= 0\n            && askedNanos",
                  "&& askedNanos"),
              edit(reads, "&& askedNanos - now.sinceNanos >= 0\n        && clock", "&& clock"));
      case REVIVE ->
          List.of(
              edit(keeper, "held.lapsed()", "false"), edit(sessions, "session.expiryCount++;", ""));
      case TRUST -> List.of(edit(keeper, "reply.believedMillis()", "2L * reply.believedMillis()"));
      case GRACE -> List.of(edit(sessions, "new HashSet<>(inherited)", "new HashSet<>()"));
      case HASTY ->
          List.of(
              edit(reads, "|| clock.nanos() - now.sinceNanos <= FRONT_END_NANOS", ""),
              edit(keeper, "HeldLeases.FRONT_END_NANOS + 1", "0"));
      case NAME -> List.of(edit(table, "one.losesName()", "false"));
      case HELD -> List.of(edit(writes, "&& clock.nanos() - known.namedUntilNanos >= 0", ""));
      case MARK -> List.of(edit(writes, "oldest = lowestOpen;", "oldest = lowestOpen + 1;"));
      case DIRTYMARK -> List.of(edit(writes, "&& !dirty.has(known.inode)", ""));
      case WHOSE ->
          List.of(
              edit(
                  "server/lease/Writers",
                  "sessions.remove(by) != null",
                  "sessions.get(by) instanceof Long own"
                      + " && sessions.values().removeAll("
                      + "java.util.stream.LongStream.rangeClosed(0, own).boxed().toList())"));
    };
  }

  private static SourceEdit edit(String type, String text, String by) {
    return new SourceEdit(type.substring(0, type.indexOf('/')), type, text, by);
  }
}
