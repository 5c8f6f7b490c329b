package io.distfs.integration.simulation;

import io.distfs.integration.coherence.LeaseBug;
import io.distfs.integration.harness.SourceEdit;
import io.distfs.integration.nemesis.PlantedBug;
import io.distfs.server.assembly.ServerParts;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** A bug that seeds must find: edits of the product's source, or parts for its servers. */
record InjectedBug(String name, List<SourceEdit> edits, Supplier<ServerParts> parts) {
  /** The simulation has no real log, and no votes. */
  private static final Set<PlantedBug> OF_JRAFT =
      EnumSet.of(PlantedBug.ANSWERS_BEFORE_THE_FORCE, PlantedBug.AN_OLD_FOLDER_VOTES);

  static List<InjectedBug> all() {
    return Stream.of(
            Stream.of(LeaseBug.values()).map(bug -> inSource(bug.name(), bug.edits())),
            Stream.of(PlantedBug.values())
                .filter(bug -> !OF_JRAFT.contains(bug))
                .map(bug -> new InjectedBug(bug.name(), bug.edits(), bug::parts)),
            ofBatching().stream(),
            ofStorage().stream(),
            ofSuccession().stream(),
            ofPages().stream(),
            ofOrphans().stream(),
            released().stream(),
            ofPauses().stream(),
            ScopeBug.all().stream(),
            ofTimeouts().stream())
        .flatMap(Function.identity())
        .toList();
  }

  /** The seeds that must find it. */
  String seeds() {
    long first = 1;
    if (isAmong(ofStorage())) {
      first = StorageMaker.SEED_FIRST;
    } else if (isAmong(ofSuccession())) {
      first = SuccessionMaker.SEED_FIRST;
    } else if (isAmong(ofPages())) {
      first = PageMaker.SEED_FIRST;
    } else if (isAmong(ofOrphans())) {
      first = CrowdMaker.SEED_FIRST;
    } else if (isAmong(ofPauses())) {
      first = PauseMaker.SEED_FIRST;
    } else if (isAmong(ScopeBug.all())) {
      first = TenantMaker.SEED_FIRST;
    } else if (isAmong(ofTimeouts())) {
      first = OutageMaker.SEED_FIRST;
    }
    return first + ".." + (first + 499);
  }

  private boolean isAmong(List<InjectedBug> bugs) {
    return bugs.stream().anyMatch(bug -> bug.name.equals(name));
  }

  /** The first three are faults of version 0.3.0, as their fixes taken back. */
  private static List<InjectedBug> ofPages() {
    return List.of(
        inSource(
            "A_WRITE_ZEROES_THE_BYTES_OF_ANOTHER_MOUNT",
            List.of(
                inPageCache("PageReads", "file.hasWriters()", "false"),
                inPageCache("CachedPages", "exposed.add(Math.max(offset, sizeMin), end);", ""))),
        inSource(
            "AN_OVERTAKEN_READ_IS_PADDED_WITH_ZEROS",
            List.of(
                inPageCache("PageReads", "isOvertaken ? isRepeatable()", "isOvertaken ? false"))),
        inSource(
            "A_REFUSED_WRITE_STAYS_READABLE",
            List.of(inPageCache("FileWrites", "isWrong = true", "isWrong = false"))),
        inSource(
            "AN_APPEND_STAYS_AT_THE_CACHED_SIZE",
            List.of(
                inPageCache(
                    "FileWrites", "isWrong = isMisplaced(write, origin)", "isWrong = false"))),
        inSource(
            "A_RECALL_LEAVES_THE_PAGES",
            List.of(
                inPageCache(
                    "LeasedKernel",
                    "kernel.dropPages(inode, 0, PageSet.END)",
                    "kernel.drop(inode, false)"))));
  }

  private static List<InjectedBug> ofPauses() {
    String table = "server/lease/LeaseTable";
    String marking = "store(transition, state.reported(newest)";
    return List.of(
        inSource(
            "A_LATE_CHANGE_OVERWRITES_A_NEWER_ONE",
            List.of(
                new SourceEdit(
                    "server",
                    table,
                    "|| hasConflictingWriter(change, inode)",
                    "|| (hasConflictingWriter(change, inode) && writers.others(by, inode).stream()"
                        + ".anyMatch(id -> sessions.get(id) == null || sessions.live(id) != null))"))),
        inSource(
            "A_DELIVERY_FOLLOWS_A_LOST_LOCK",
            List.of(
                new SourceEdit(
                    "rules",
                    "rules/apply/Sessions",
                    marking,
                    "LockRule.endSession(transition, wish.session());" + marking))),
        inSource(
            "A_DELIVERY_FOLLOWS_A_READERS_CHANGE",
            List.of(
                new SourceEdit(
                    "rules",
                    "rules/apply/LateDeliveryRule",
                    "writers.remove(command.session());",
                    "writers.clear();"))),
        inSource(
            "A_LOCK_IS_KEPT_AFTER_A_LOSS",
            List.of(new SourceEdit("client", "client/lock/Locks", "failOpens(inode);", ""))),
        inSource(
            "A_READER_KEEPS_ITS_LEASE_AT_A_RETURN",
            List.of(new SourceEdit("server", table, "staleReaders.leased(writer, inode)", "{}"))));
  }

  private static List<InjectedBug> ofTimeouts() {
    String pipeline = "client/meta/MutationPipeline";
    return List.of(
        inSource(
            "A_SENT_CHANGE_TIMES_OUT",
            List.of(new SourceEdit("client", pipeline, "entry.timeout.onlyIfUnsent()", "false"))),
        inSource(
            "AN_UNSENT_CHANGE_IS_SENT_AFTER_ITS_TIMEOUT",
            List.of(
                new SourceEdit("client", pipeline, "if (entry.attempts == 0) {", "if (false) {"))));
  }

  private static List<InjectedBug> ofOrphans() {
    return List.of(
        inSource(
            "A_POSITION_PRECEDES_ITS_REPORT",
            List.of(
                new SourceEdit(
                    "client",
                    "client/meta/OrphanReporter",
                    "uncommitted = number;",
                    "uncommitted = number; position = upTo;"))),
        inSource(
            "THE_FLOOR_SKIPS_SESSIONS_WITHOUT_A_POSITION",
            List.of(
                new SourceEdit(
                    "server",
                    "server/session/OrphanPositions",
                    "getOrDefault(session, 0L)",
                    "getOrDefault(session, Long.MAX_VALUE)"))));
  }

  private static SourceEdit inPageCache(String type, String text, String by) {
    return new SourceEdit("fuse-mount", "mount/pagecache/" + type, text, by);
  }

  private static List<InjectedBug> ofSuccession() {
    return List.of(
        inSource(
            "A_RECORD_IS_SENT_TWICE",
            List.of(
                new SourceEdit(
                    "client",
                    "client/journal/ChangeJournal",
                    "Applied last = left.lastApplied();",
                    "left.all(Sent.class).stream().filter(sent -> sent.applied() == null)"
                        + ".forEach(sent -> records.remove(sent.key())); Applied last = left.lastApplied();"))),
        inSource(
            "A_RECORD_IS_SENT_OUT_OF_ORDER",
            List.of(
                new SourceEdit(
                    "client",
                    "client/replay/Delivery",
                    "batch.add(steps.remove());",
                    "batch.add(1, steps.remove());"))),
        inSource(
            "A_COMMITTED_CHANGE_IS_REDONE",
            List.of(
                new SourceEdit(
                    "client",
                    "client/replay/Replay",
                    "sequence <= adopted.lastApplied()",
                    "false"))),
        inSource(
            "A_REDO_OVERWRITES_ANOTHER_MOUNTS_CHANGE",
            List.of(
                new SourceEdit(
                    "rules",
                    "rules/apply/RedoRule",
                    "expected.version() != inode.version",
                    "false"))),
        inSource(
            "A_MARK_FOLLOWS_THE_RESPONSE",
            List.of(
                new SourceEdit(
                    "client",
                    "client/file/BufferedFiles",
                    "parts.ledger().mark(file.dirtyMark());",
                    ""),
                new SourceEdit(
                    "client",
                    "client/file/BufferedFiles",
                    "parts.ledger().unmark(file.inode());",
                    ""))),
        inSource(
            "A_MARK_IS_CLEARED_AT_THE_SEND",
            List.of(
                new SourceEdit(
                    "client",
                    "client/behind/WriteBehind",
                    "return new Mutation.Together.Part(",
                    "inodes.forEach(ledger::unmark); return new Mutation.Together.Part("))),
        inSource(
            "A_SESSION_IS_NOT_RESUMED",
            List.of(
                new SourceEdit(
                    "client",
                    "client/meta/MetaSession",
                    "new Mutation.ResumeSession(nonce)",
                    "new Mutation.NoteReads(java.util.List.of())"))),
        inSource(
            "ORPHANS_ARE_REPORTED_BEFORE_THE_HANDLES",
            List.of(
                new SourceEdit(
                    "client", "client/vfs/ResumableClient", "metadata.transfer().resume();", ""),
                new SourceEdit(
                    "client",
                    "client/vfs/ResumableClient",
                    "Reopener reopener =",
                    "metadata.transfer().resume(); Waiting.pause(Duration.ofSeconds(2)); Reopener reopener ="))),
        inSource(
            "A_DELEGATED_LOCK_IS_NOT_RECORDED",
            List.of(
                new SourceEdit(
                    "client",
                    "client/lock/FileDelegation",
                    "locks.session(), left.locks()",
                    "locks.session(), List.of()"))));
  }

  static List<InjectedBug> ofStorage() {
    return List.of(
        inSource(
            "A_MOVE_IGNORES_THE_VERSION",
            List.of(
                new SourceEdit(
                    "rules", "rules/apply/MoveRule", "old.version() != move.version()", "false"))),
        inSource(
            "A_SHARD_IS_NOT_READ_BACK",
            List.of(
                new SourceEdit(
                    "server", "server/tier/MoveWorker", "!store.isWholeOnDisk(shard)", "false"))),
        inSource(
            "TWO_SHARDS_SHARE_A_SERVER",
            List.of(
                new SourceEdit(
                    "rules",
                    "rules/apply/ReplicaInvariant",
                    "!Collections.disjoint(servers, row.siblings())",
                    "false"),
                new SourceEdit(
                    "server", "server/repair/RepairPlanner", "!siblings.contains(node)", "true"))),
        inSource(
            "THE_MOVE_GRANT_IS_SWEPT",
            List.of(
                new SourceEdit(
                    "rules",
                    "rules/query/StateFacts",
                    "RepackGrant.ofMoves(records.reader()).contains(block)",
                    "false"))),
        inSource(
            "AN_OBJECT_IS_NOT_READ_BACK",
            List.of(
                new SourceEdit(
                    "server",
                    "server/offload/Bucket",
                    "requireEqual(name, plain, read(",
                    "if (false) requireEqual(name, plain, read("))),
        inSource(
            "THE_STORE_SCRUB_IGNORES_OPEN_TICKETS",
            List.of(new SourceEdit("rules", "rules/row/StoreTable", "&& !isOpen(ticket)", ""))),
        inSource(
            "THE_STORE_SCRUB_IGNORES_THE_UUID",
            List.of(
                new SourceEdit(
                    "rules", "rules/row/StoreTable", "owns(store, object.cluster())", "true"),
                new SourceEdit(
                    "server",
                    "server/offload/StoreListing",
                    "state.formerClusters()",
                    "bucket.list(\"\", null).entries().stream().map(one -> new ClusterId(java.util.UUID.fromString(one.key().substring(0, 36))))"))),
        inSource(
            "AN_OLD_IMAGE_DELETES_LIVE_OBJECTS",
            List.of(
                new SourceEdit(
                    "server",
                    "server/offload/BucketProgress",
                    "heads = heads();",
                    "heads = List.of();"),
                new SourceEdit(
                    "server",
                    "server/offload/LeakQuarantine",
                    "Duration.ofDays(1)",
                    "Duration.ZERO"))),
        inSource(
            "A_PACK_PASSES_THE_GATE",
            List.of(
                new SourceEdit(
                    "server",
                    "server/leader/LeaderContext",
                    "Footprint.of(mutation).affectsLeases()",
                    "false"))),
        inSource(
            "A_PACK_IGNORES_THE_CONTENT_VERSION",
            List.of(
                new SourceEdit(
                    "rules",
                    "rules/apply/PackRule",
                    "range.contentVersion()",
                    "inode.contentVersion"))),
        inSource(
            "A_SNAPSHOT_TRUSTS_ITS_INLINE_BYTES",
            List.of(
                new SourceEdit(
                    "rules",
                    "rules/row/SegmentScan",
                    "!SnapshotIds.isVirtual(inode.id)",
                    "true"))));
  }

  private static List<InjectedBug> ofBatching() {
    return List.of(
        inSource(
            "PAGES_OF_TWO_LEASES_ARE_JOINED",
            List.of(
                new SourceEdit(
                    "client", "client/namespace/MetadataCache", "all.sentNanos()", "sentNanos"))),
        inSource(
            "A_CLOSE_DOES_NOT_WAIT_FOR_ITS_COMMIT",
            List.of(
                new SourceEdit(
                    "client", "client/file/FileSync", "behind.coversAll()", "behind.isUsed()"))),
        inSource(
            "A_CLAIM_IGNORES_READERS",
            List.of(
                new SourceEdit(
                    "server",
                    "server/lease/LeaseTable",
                    "&& readers(by, inode, true).isEmpty()",
                    "&& (granted.size() > 100 || readers(by, inode, true).isEmpty())"))),
        inSource(
            "A_BATCH_IS_NOT_FSYNCED",
            List.of(
                new SourceEdit(
                    "server",
                    "server/block/BlockFile",
                    "batch.add(group, request);",
                    "request.forced();"))),
        inSource(
            "A_STALE_BLOCK_LIST_IS_TRUSTED",
            List.of(
                new SourceEdit(
                    "server", "server/block/CleanFlag", "write(FileState.IN_USE);", ""))),
        inSource(
            "A_MODE_PRECEDES_THE_CONTENT",
            List.of(
                new SourceEdit(
                    "client", "client/meta/PartQueue", "set.change().size() == null", "false"))));
  }

  /** Faults of version 0.2.0, as their fixes taken back. */
  static List<InjectedBug> released() {
    String keeper = "server/trash/TrashKeeper";
    return List.of(
        inSource(
            "A_STALE_MAP_IS_KEPT",
            List.of(
                new SourceEdit("client", "client/block/BlockReader", "|| mayHaveMoved(block)", ""),
                new SourceEdit(
                    "client",
                    "client/file/FileReader",
                    "same stale map.\n",
                    "\nif (e.errno() == Errno.ENOENT || e.errno() == Errno.EAGAIN)"))),
        inSource(
            "AN_ABANDONED_BLOCK_HOLDS_UP_A_DRAIN",
            List.of(
                new SourceEdit(
                    "client", "client/meta/SessionKeeper", "session.renewBlockGrant();", ""))),
        inSource(
            "ONE_LEASE_BLOCKS_THE_TRASH",
            List.of(
                new SourceEdit(
                    "server",
                    keeper,
                    "isLeased || inodes.stream().anyMatch(retries::skips)",
                    "inodes.stream().anyMatch(retries::skips)"),
                new SourceEdit(
                    "server",
                    "server/task/RetrySet",
                    "if (due.size() == 1 || refusalsLeft <= 0) {",
                    "if (due.size() > 0) {"),
                new SourceEdit(
                    "server",
                    "server/task/RetrySet",
                    "if (items.size() == 1) {",
                    "if (items.isEmpty()) {"))));
  }

  private static InjectedBug inSource(String name, List<SourceEdit> edits) {
    return new InjectedBug(name, edits, () -> ServerParts.USUAL);
  }

  static InjectedBug named(String name) {
    return all().stream()
        .filter(bug -> bug.name.equals(name))
        .findAny()
        .orElseThrow(
            () ->
                new IllegalArgumentException("no bug is named " + name + "; these are: " + all()));
  }

  @Override
  public String toString() {
    return name;
  }
}
