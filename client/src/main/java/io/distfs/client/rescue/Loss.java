package io.distfs.client.rescue;

import io.distfs.client.behind.Foreseen;
import io.distfs.shared.fs.Attributes;
import io.distfs.shared.fs.ByteRange;
import io.distfs.shared.fs.FileName;
import io.distfs.shared.fs.FileType;
import io.distfs.shared.fs.Segment;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.libc.Accounts;
import io.distfs.shared.message.Footprint;
import io.distfs.shared.message.Mutation;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The changes and content that were lost together, with paths and owners. Not thread-safe. */
final class Loss implements AutoCloseable {
  private final Map<InodeId, Footprint.Entry> names;
  private final List<Foreseen> changes = new ArrayList<>();
  private final Map<InodeId, UnsentContent> contents = new LinkedHashMap<>();
  private final Set<InodeId> touched = new HashSet<>();
  private final Set<InodeId> removed = new HashSet<>();
  private final Map<InodeId, Integer> owners = new HashMap<>();

  /** The paths from the root of inodes that have no known directory entry. */
  private final Map<InodeId, List<FileName>> located =
      new HashMap<>(Map.of(InodeId.ROOT, List.of()));

  /**
   * What one user may read of a loss.
   *
   * @param files those that the user owns
   * @param changes those that the user made, as of {@link #changes()}
   */
  record Share(int owner, List<InodeId> files, List<String> changes) {}

  /** The known end of a path: these names lead from that inode. */
  private record Tail(InodeId from, List<FileName> names) {}

  /** Takes over the last known directory entry of each inode. */
  Loss(Map<InodeId, Footprint.Entry> names) {
    this.names = names;
  }

  /** Adds the next change of the write-behind queue. */
  void add(Foreseen change, RetainedBlocks blocks) {
    InodeId inode = change.subject().inode();
    for (Attributes after : change.after()) {
      touch(after.inode());
      owners.put(after.inode(), after.uid());
      if (after.nlink() == 0) {
        removed.add(after.inode());
      }
      if (after.type() == FileType.REGULAR) {
        content(after.inode())
            .extendTo(after.size()); // an open file forgets its size with the loss
      }
    }
    if (change.mutation() instanceof Mutation.WriteData write) {
      addData(inode, 0, write.segments(), blocks);
      blocks.release(write.blocks());
      return;
    }
    if (change.mutation() instanceof Mutation.AppendData append) {
      addData(
          inode,
          change.subject().size() - append.segments().getLast().end(),
          append.segments(),
          blocks);
      blocks.release(append.blocks());
      return;
    }
    changes.add(change);
    Footprint footprint = Footprint.of(change.mutation());
    if (!footprint.entries().isEmpty()) {
      names.put(inode, footprint.entries().getLast()); // the cache has dropped lost entries
    }
    if (!footprint.contents().isEmpty()) {
      content(inode).truncate(change.subject().size());
    }
  }

  private void addData(InodeId inode, long shift, List<Segment> segments, RetainedBlocks blocks) {
    for (Segment segment : segments) {
      ByteRange place = new ByteRange(shift + segment.offset(), segment.length());
      content(inode).add(List.of(place), blocks.read(segment));
    }
    content(inode).basedOn(null);
  }

  UnsentContent content(InodeId inode) {
    return contents.computeIfAbsent(inode, _ -> new UnsentContent());
  }

  /** Counts an inode as {@link #affected}. */
  void touch(InodeId inode) {
    touched.add(inode);
  }

  /** The changed inodes, and the directories of the files among them. */
  Set<InodeId> affected() {
    Set<InodeId> affected = new HashSet<>(touched);
    for (InodeId file : contents.keySet()) {
      Footprint.Entry entry = names.get(file);
      if (entry != null && touched.contains(file)) {
        affected.add(entry.directory());
      }
    }
    return affected;
  }

  /** The files that have unsent bytes. */
  List<InodeId> files() {
    return contents.keySet().stream().filter(inode -> content(inode).bytes() > 0).toList();
  }

  long bytes() {
    return contents.values().stream().mapToLong(UnsentContent::bytes).sum();
  }

  /** The changes other than writes, such as "renaming of ./a to ./b". */
  List<String> changes() {
    return changes.stream().map(this::describe).toList();
  }

  private String describe(Foreseen change) {
    Footprint footprint = Footprint.of(change.mutation());
    String entries =
        footprint.entries().stream()
            .map(entry -> path(entry.directory()) + "/" + entry.name())
            .collect(Collectors.joining(" to "));
    return footprint.kind().label()
        + " of "
        + (entries.isEmpty() ? path(change.subject().inode()) : entries);
  }

  /** Notes a file's owner, unless a lost change has told a later one. */
  void ownedBy(InodeId inode, int uid) {
    owners.putIfAbsent(inode, uid);
  }

  List<InodeId> withoutOwner() {
    return files().stream().filter(file -> !owners.containsKey(file)).toList();
  }

  /**
   * Divides the loss among its users.
   *
   * @param isByOwner false to give all to the daemon's user, who also gets files of unknown owners
   */
  Collection<Share> shares(boolean isByOwner) {
    int daemon = Accounts.own();
    Map<Integer, Share> shares = new TreeMap<>();
    Function<Integer, Share> shareOf =
        uid ->
            shares.computeIfAbsent(
                isByOwner ? uid : daemon,
                owner -> new Share(owner, new ArrayList<>(), new ArrayList<>()));
    files().forEach(file -> shareOf.apply(owners.getOrDefault(file, daemon)).files.add(file));
    changes.forEach(change -> shareOf.apply(author(change)).changes.add(describe(change)));
    return shares.values();
  }

  /** The inode's owner may have no right to the names in the directories of a change. */
  private static int author(Foreseen change) {
    return switch (change.mutation()) {
      case Mutation.MakeNode make -> make.credentials().uid();
      case Mutation.Link link -> link.credentials().uid();
      case Mutation.Unlink unlink -> unlink.credentials().uid();
      case Mutation.RemoveDirectory remove -> remove.credentials().uid();
      case Mutation.Rename rename -> rename.credentials().uid();
      case Mutation.SetAttributes set -> set.credentials().uid();
      default -> change.subject().uid();
    };
  }

  /** Notes the path from the root of an inode that {@link #withoutPath} has named. */
  void locate(InodeId inode, List<FileName> path) {
    located.put(inode, path);
  }

  /** The inodes at which the known paths of files and changes begin, other than the root. */
  List<InodeId> withoutPath() {
    return Stream.concat(files().stream(), changes.stream().map(change -> change.subject().inode()))
        .map(inode -> tail(inode).from)
        .distinct()
        .filter(inode -> !located.containsKey(inode))
        .toList();
  }

  /** The printable path from the root, as far as it is known. */
  String path(InodeId inode) {
    Tail tail = tail(inode);
    List<FileName> head = located.get(tail.from);
    StringBuilder path = new StringBuilder(head == null ? "(inode " + tail.from + ")" : ".");
    Stream.concat(head == null ? Stream.empty() : head.stream(), tail.names.stream())
        .forEach(name -> path.append('/').append(name));
    return path.toString();
  }

  /** The names that lead from the root to a file; null if it was removed, or they are unknown. */
  @Nullable List<FileName> place(InodeId file) {
    Tail tail = tail(file);
    List<FileName> head = located.get(tail.from);
    return head == null || removed.contains(file)
        ? null
        : Stream.concat(head.stream(), tail.names.stream()).toList();
  }

  private Tail tail(InodeId inode) {
    List<FileName> upwards = new ArrayList<>();
    Set<InodeId> seen = new HashSet<>(); // stale entries may form a cycle
    InodeId at = inode;
    for (Footprint.Entry entry = names.get(at);
        entry != null && seen.add(at);
        entry = names.get(at)) {
      upwards.add(entry.name());
      at = entry.directory();
    }
    return new Tail(at, upwards.reversed());
  }

  @Override
  public void close() {
    contents.values().forEach(UnsentContent::close);
  }
}
