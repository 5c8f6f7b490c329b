package io.distfs.client.tree;

import io.distfs.rules.inode.Protection;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.fs.Attributes;
import io.distfs.shared.fs.Credentials;
import io.distfs.shared.fs.DirectoryEntry;
import io.distfs.shared.fs.FileName;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.id.SnapshotIds;
import io.distfs.shared.message.FeatureLevel;
import io.distfs.shared.message.Mutation;
import io.distfs.shared.message.Outcome;
import io.distfs.shared.message.Result;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.LongConsumer;
import java.util.function.Predicate;

/**
 * Copies trees out of a snapshot in batches, keeping hard links. Its memory grows with the
 * directories that wait and the files that have several links. Not thread-safe.
 */
final class TreeCopy {
  private static final int BATCH = Mutation.CopyNodes.NODES_MAX;

  private final TreeAccess access;
  private final Predicate<Node> isUnchanged;
  private final LongConsumer progress;

  /** Whether a command can fill the directories that it makes, so that depth costs no commits. */
  private final boolean nests;

  private final ArrayDeque<Directory> open = new ArrayDeque<>();
  private final List<Wanted> batch = new ArrayList<>();
  private final List<Wanted> links = new ArrayList<>();
  private final List<Attributed> attributes = new ArrayList<>();
  private final Set<InodeId> linkedInBatch = new HashSet<>();
  private final Map<InodeId, InodeId> copyOfLinked = new HashMap<>();
  private final Map<InodeId, InodeId> sourceOfLinked = new HashMap<>();
  private final Map<InodeId, Integer> protectedFlags = new HashMap<>();
  private BiConsumer<Node, InodeId> onDirectory = (_, _) -> {};
  private long copied;

  /** A live inode. Until a queued copy is made, the ID of its source stands for it. */
  private static final class Target {
    InodeId inode;

    Target(InodeId inode) {
      this.inode = inode;
    }
  }

  private record Wanted(Node source, Target directory, FileName name, Target copy) {}

  private record Attributed(Node source, Target target) {}

  /** A directory to fill, and what to do once all its entries are queued. */
  private record Directory(Entries entries, Target target, Runnable then) {}

  /**
   * @param isUnchanged whether a file with several links may be linked to again instead of copied
   * @param progress receives the number of entries made so far
   */
  TreeCopy(TreeAccess access, Predicate<Node> isUnchanged, LongConsumer progress) {
    this.access = access;
    this.isUnchanged = isUnchanged;
    this.progress = progress;
    this.nests = access.level() >= FeatureLevel.SAFE_DEFAULTS;
  }

  /** Sets a listener for each directory that is copied, and its copy. */
  void onDirectory(BiConsumer<Node, InodeId> listener) {
    onDirectory = listener;
  }

  long copied() {
    return copied;
  }

  /** Queues a copy of a file or a whole tree. */
  void add(Node source, InodeId directory, FileName name) {
    add(source, new Target(directory), name);
  }

  private void add(Node source, Target directory, FileName name) {
    Wanted wanted = new Wanted(source, directory, name, new Target(source.inode()));
    copied++;
    if (!source.isLinked()) {
      batch.add(wanted);
      if (nests && source.isDirectory()) {
        fill(wanted);
      }
    } else if (copyOfLinked.containsKey(source.inode()) || linkedInBatch.contains(source.inode())) {
      links.add(wanted);
    } else if (isUnchanged.test(source) && linkToLive(wanted)) {
      copyOfLinked.put(source.inode(), source.live());
    } else { // also where the live inode has just lost its last name
      linkedInBatch.add(source.inode());
      batch.add(wanted);
    }
    if (batch.size() + links.size() >= BATCH) {
      flush();
    }
  }

  private void fill(Wanted directory) {
    Node source = directory.source();
    Target copy = directory.copy();
    open.push(
        new Directory(
            new Entries(access, source), copy, () -> attributes.add(new Attributed(source, copy))));
  }

  private boolean linkToLive(Wanted file) {
    if (SnapshotIds.isVirtual(file.directory().inode)) {
      flush();
    }
    return access.send(List.of(link(file.source().live(), file))).getFirst().errno() == Errno.OK;
  }

  /** A copy is removed again, so further links of its source need a new one. */
  void forget(Node copy) {
    InodeId source = sourceOfLinked.remove(copy.inode());
    if (source != null) {
      copyOfLinked.remove(source);
    }
  }

  /** Queues copies of a directory's entries. */
  void addEntries(Node source, InodeId target) {
    open.push(new Directory(new Entries(access, source), new Target(target), () -> {}));
  }

  /** Queues a copy of attributes, which is made after all entries queued so far. */
  void addAttributes(Node source, InodeId target) {
    attributes.add(new Attributed(source, new Target(target)));
    noteFlags(source, target);
  }

  /** Makes all that is queued. */
  void run() {
    flush();
    while (!open.isEmpty()) {
      Directory directory = open.getFirst();
      if (directory.entries().hasNext()) {
        DirectoryEntry entry = directory.entries().next();
        add(Node.of(entry), directory.target(), entry.name());
      } else {
        open.pop().then().run();
      }
      if (open.isEmpty()) {
        flush();
      }
    }
  }

  /** Sets the immutable and append-only flags: last, since they forbid links and renames. */
  void protect() {
    protectedFlags.forEach(
        (inode, flags) ->
            access.mutateIfThere(new Mutation.SetFlags(inode, flags, Credentials.ROOT)));
  }

  private void flush() {
    while (!batch.isEmpty()) {
      copyNodes();
    }
    linkedInBatch.clear();
    for (Outcome outcome :
        access.send(
            links.stream()
                .map(
                    one ->
                        link(Objects.requireNonNull(copyOfLinked.get(one.source().inode())), one))
                .toList())) {
      if (outcome.errno() != Errno.OK) {
        throw new FsException(outcome.errno(), TreeAccess.reason(outcome.errno()));
      }
    }
    links.clear();
    while (!attributes.isEmpty()) {
      var result =
          (Result.Advanced)
              access.mutate(
                  new Mutation.CopyAttributes(
                      attributes.stream()
                          .limit(BATCH)
                          .map(
                              one ->
                                  new Mutation.CopyAttributes.Pair(
                                      one.source().inode(), one.target().inode))
                          .toList()));
      attributes.subList(0, (int) result.done()).clear();
    }
    progress.accept(copied);
  }

  private void copyNodes() {
    var result =
        (Result.Advanced)
            access.mutate(
                new Mutation.CopyNodes(
                    batch.stream()
                        .map(
                            one ->
                                new Mutation.CopyNodes.Node(
                                    one.source().inode(), one.directory().inode, one.name()))
                        .toList()));
    List<Wanted> done = batch.subList(0, (int) result.done());
    long id = result.attributes().inode().value() - done.size();
    for (Wanted wanted : done) {
      Node source = wanted.source();
      InodeId copy = new InodeId(++id);
      wanted.copy().inode = copy;
      noteFlags(source, copy);
      if (source.isDirectory()) {
        onDirectory.accept(source, copy);
        if (!nests) {
          fill(wanted);
        }
      } else if (source.isLinked()) {
        copyOfLinked.put(source.inode(), copy);
        sourceOfLinked.put(copy, source.inode());
      }
    }
    if (result.attributes().size() < done.getLast().source().size()) {
      copyRest(done.getLast().source(), result.attributes());
    }
    done.clear();
  }

  private void copyRest(Node source, Attributes copy) {
    for (long at = copy.size(); at < source.size(); ) {
      at +=
          ((Result.Advanced)
                  access.mutate(
                      new Mutation.CloneRange(
                          source.inode(),
                          at,
                          copy.inode(),
                          at,
                          source.size() - at,
                          copy.times().mtime())))
              .done();
    }
    addAttributes(source, copy.inode()); // a write drops security.capability
  }

  private void noteFlags(Node source, InodeId copy) {
    if (!Protection.isChangeable(source.flags())) {
      protectedFlags.put(copy, source.flags());
    }
  }

  private static Mutation link(InodeId inode, Wanted at) {
    return new Mutation.Link(inode, at.directory().inode, at.name(), Credentials.ROOT);
  }
}
