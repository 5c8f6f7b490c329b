package io.distfs.rules.apply;

import io.distfs.rules.plan.TrashIntake;
import io.distfs.rules.plan.TrashSweep;
import io.distfs.rules.query.StateFacts;
import io.distfs.rules.query.StoredExtents;
import io.distfs.rules.row.BlockRow;
import io.distfs.rules.row.DedupTable;
import io.distfs.rules.row.ExtentTable;
import io.distfs.rules.row.MetaReader;
import io.distfs.rules.row.RepackGrant;
import io.distfs.rules.row.SnapshotTable;
import io.distfs.shared.fs.AttributeChange;
import io.distfs.shared.fs.Attributes;
import io.distfs.shared.fs.BlockEncoding;
import io.distfs.shared.fs.BlockInfo;
import io.distfs.shared.fs.Extent;
import io.distfs.shared.fs.FileName;
import io.distfs.shared.fs.FileType;
import io.distfs.shared.fs.InlineSegment;
import io.distfs.shared.fs.SnapshotInfo;
import io.distfs.shared.fs.Timestamp;
import io.distfs.shared.id.BlockId;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.id.ServerId;
import io.distfs.shared.id.SnapshotIds;
import io.distfs.shared.message.BlockMerge;
import io.distfs.shared.message.Mutation;
import io.distfs.shared.message.TrashChange;
import io.distfs.shared.setting.Setting;
import io.distfs.shared.setting.SettingsOwner;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;

/**
 * Random mutations of a small tree with few names, dense in renames, hard links and snapshots. Many
 * are refused, some after they have changed rows.
 */
public final class SnapshotWorkload {
  private static final List<String> NAMES = List.of("a", "aa", "b", "c");
  private static final int FILE_BYTES = 12;

  private final Scenario scenario;
  private final MetaReader state;
  private final RandomGenerator random;
  private final Map<BlockId, String> blocks = new HashMap<>();
  private long lastRepacked;

  public SnapshotWorkload(Scenario scenario, RandomGenerator random) {
    this.scenario = scenario;
    this.state = scenario.store();
    this.random = random;
  }

  /** What was written to a block. */
  String data(BlockId block) {
    return Objects.requireNonNull(blocks.get(block));
  }

  public Mutation next() {
    if (new DedupTable(state).pending() > 0 && random.nextInt(6) == 0) {
      return merge();
    }
    return switch (random.nextInt(46)) {
      case 0, 1, 2, 3 -> scenario.make(directory(), name(), FileType.REGULAR, 0644);
      case 4, 5, 6 -> scenario.make(directory(), name(), FileType.DIRECTORY, 0755);
      case 7, 8, 9 -> scenario.link(file(), directory(), name());
      case 10, 11, 12 -> scenario.unlink(directory(), name());
      case 13, 14 -> scenario.rmdir(directory(), name());
      case 15, 16, 17, 18, 19, 20 ->
          scenario.rename(
              directory(), name(), directory(), name(), pick(List.of(0, Mutation.Rename.EXCHANGE)));
      case 21, 22, 23, 24 -> writeBlock();
      case 25 ->
          Scenario.write(
              file(), List.of(Scenario.inline(offset(), length(), random.nextInt('A', 'Z'))));
      case 26 -> scenario.change(file(), AttributeChange.ofSize(offset()));
      case 27 -> scenario.setXattr(file(), "user." + name(), name(), 0);
      case 28 -> rare();
      case 29 ->
          new Mutation.CloneRange(
              SnapshotIds.of(snapshot().number(), file()),
              0,
              file(),
              offset(),
              FILE_BYTES,
              Timestamp.EPOCH);
      case 30 -> new Mutation.ReportHeld(new StateFacts(state).orphanSequence(), List.of());
      case 31, 32 -> new Mutation.CollectOrphans(random.nextInt(1, 6));
      case 33, 34, 35 ->
          new Mutation.TakeSnapshot(
              random.nextInt(4) == 0 ? InodeId.ROOT : directory(), FileName.of(name()));
      case 36, 37 -> delete(snapshot());
      case 38, 39, 40, 41 -> random.nextInt(3) == 0 ? pack() : repack();
      case 44, 45 -> trash();
      default -> new Mutation.PurgeSnapshots();
    };
  }

  static Mutation delete(SnapshotInfo snapshot) {
    return new Mutation.DeleteSnapshot(snapshot.directory(), snapshot.name());
  }

  private Mutation trash() {
    TrashChange move = new TrashIntake(_ -> false).next(state);
    if (move != null) {
      return new Mutation.Trash(move);
    }
    return random.nextBoolean()
        ? new Mutation.ChangeSettings(
            SettingsOwner.of(directory()), Map.of(Setting.TRASH, random.nextLong(3)))
        : new Mutation.Trash(new TrashSweep(state, 0, Long.MAX_VALUE, _ -> false).next(state));
  }

  private Mutation rare() {
    return switch (random.nextInt(5)) {
      case 0 -> scenario.removeXattr(file(), "user." + name());
      case 1 -> new Mutation.PunchHole(file(), offset(), length(), Timestamp.EPOCH);
      case 2 -> scenario.whiteout(directory(), name(), directory(), name(), 0);
      case 3 ->
          new Mutation.NoteReads(List.of(new Mutation.NoteReads.Read(file(), scenario.now())));
      // Too much inline data is noticed only after the old segments are cut.
      default ->
          Scenario.write(
              file(),
              List.of(Scenario.inline(0, 1, 0), Scenario.inline(1, InlineSegment.BYTES_MAX, 0)));
    };
  }

  /** Merges the queued blocks. Flagged blocks of one length have the same content. */
  private Mutation merge() {
    DedupTable table = new DedupTable(state);
    List<BlockMerge> merges = new ArrayList<>();
    for (BlockRow row : table.queued(0, 4)) {
      BlockRow original = table.candidates(row.info(), 1).stream().findAny().orElse(row);
      merges.add(
          new BlockMerge(
              row.block(), original.block(), original.version(), original.info().servers()));
    }
    return new Mutation.MergeBlocks(merges);
  }

  private Mutation writeBlock() {
    boolean flagged = random.nextBoolean();
    BlockInfo block =
        scenario.block(flagged ? 4 : length()).withEncoding(BlockEncoding.PLAIN.withDedup(flagged));
    blocks.put(
        block.block(),
        flagged
            ? "same"
            : new String(random.ints(block.length(), 'a', 'z').toArray(), 0, block.length()));
    return Scenario.write(
        file(), List.of(Scenario.extent(offset(), block.length(), block, 0)), block);
  }

  /** Compacts the live extents of a file, or those that one of its snapshots keeps. */
  private Mutation repack() {
    Map<InodeId, List<Extent>> owners = new TreeMap<>();
    new StoredExtents(state)
        .withHistory()
        .forEach(
            ExtentTable.Inodes.of(file()),
            (inode, extent) -> owners.computeIfAbsent(inode, _ -> new ArrayList<>()).add(extent));
    RepackGrant grant = RepackGrant.read(state);
    if (grant.end() == 0 || owners.isEmpty()) {
      return new Mutation.GrantRepack();
    }
    InodeId inode = pick(List.copyOf(owners.keySet()));
    List<Extent> sources = owners.getOrDefault(inode, List.of());
    String data =
        sources.stream()
            .map(
                one ->
                    data(one.block())
                        .substring(one.blockOffset(), one.blockOffset() + one.length()))
            .collect(Collectors.joining());
    lastRepacked = Math.max(lastRepacked + 1, grant.next());
    BlockId block = new BlockId(lastRepacked);
    blocks.put(block, data);
    return new Mutation.Repack(
        inode, new BlockInfo(block, data.length(), 0, List.of(new ServerId(1)), 1), sources);
  }

  /** Packs about half of all segments, live and in the history. */
  private Mutation pack() {
    PackDraft draft = PackDraft.of(state, this::data, random::nextBoolean);
    RepackGrant grant = RepackGrant.read(state);
    if (grant.end() == 0 || draft.data().isEmpty()) {
      return new Mutation.GrantRepack();
    }
    lastRepacked = Math.max(lastRepacked + 1, grant.next());
    blocks.put(new BlockId(lastRepacked), draft.data());
    return draft.command(new BlockId(lastRepacked));
  }

  private SnapshotInfo snapshot() {
    List<SnapshotInfo> all = SnapshotTable.listed(SnapshotTable.all(state));
    return all.isEmpty()
        ? new SnapshotInfo(1, InodeId.ROOT, FileName.of("none"), Timestamp.EPOCH, 0)
        : pick(all);
  }

  private InodeId directory() {
    return inode(FileType.DIRECTORY);
  }

  /** Also files that are unlinked and not yet freed. */
  private InodeId file() {
    return inode(FileType.REGULAR);
  }

  private InodeId inode(FileType type) {
    List<InodeId> all =
        new StateView(state)
            .inodes().values().stream()
                .filter(one -> one.type() == type)
                .map(Attributes::inode)
                .sorted()
                .toList();
    // Favours the oldest, so that commands meet.
    return all.isEmpty() ? InodeId.ROOT : pick(all.subList(0, random.nextInt(all.size()) + 1));
  }

  private String name() {
    return pick(NAMES);
  }

  private int offset() {
    return random.nextInt(FILE_BYTES);
  }

  private int length() {
    return random.nextInt(1, FILE_BYTES / 2);
  }

  private <T> T pick(List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }
}
