package io.distfs.client.file;

import io.distfs.client.behind.Foreseen;
import io.distfs.client.call.Waiting;
import io.distfs.client.content.CommittedContent;
import io.distfs.client.content.FileContent;
import io.distfs.client.meta.MetaSession;
import io.distfs.rules.inode.NewContent;
import io.distfs.shared.error.FsException;
import io.distfs.shared.fs.Attributes;
import io.distfs.shared.fs.BlockInfo;
import io.distfs.shared.fs.InlineSegment;
import io.distfs.shared.fs.Segment;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.message.Mutation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Empties the inline budget of files that are fsynced in small steps, in the background, so that
 * each fsync stays a single commit. Inline data then works as the file's journal. Thread-safe.
 *
 * <p>It uploads a copy of the inline segments, and writes behind extents for those that are still
 * unchanged. The write lease rules out other writers, so a plain {@code WriteData} with the old
 * timestamps does that; unlike {@code RelocateData} it can share a request with the next write.
 */
final class InlineRelocator {
  private static final Logger LOG = LoggerFactory.getLogger(InlineRelocator.class);

  /** Leaves six fsyncs of one page for the upload, which then adds one request in ten. */
  private static final int START_BYTES = InlineSegment.BYTES_MAX * 5 / 8;

  /** How long an uploaded copy waits for a write to travel with. */
  private static final long LINGER_MILLIS = 200;

  private static final int FILES_MAX = 64;

  private final FileParts parts;
  private final SettingsCache settings;
  private final Map<FileContent, Relocation> running = new ConcurrentHashMap<>();
  private final Set<Mutation> queued =
      Collections.synchronizedSet(Collections.newSetFromMap(new IdentityHashMap<>()));

  private static final class Relocation {
    final CompletableFuture<Void> uploadEnded = new CompletableFuture<>();
    final CompletableFuture<Void> taken = new CompletableFuture<>();
    volatile @Nullable InlineCopy copy;
  }

  InlineRelocator(FileParts parts) {
    this.parts = parts;
    this.settings = new SettingsCache(parts);
  }

  /**
   * Starts a relocation if one is due. Does not block.
   *
   * @param isOpen whether this is still the client's state of the file
   */
  void afterSync(FileContent file, BooleanSupplier isOpen) {
    Attributes attributes = changeable(file);
    if (attributes == null || attributes.content().inlineBytes() < START_BYTES) {
      return;
    }
    MetaSession session = parts.metadata().sessionIfAlive();
    List<InlineSegment> inline = file.ask(CommittedContent::knownInline).segments();
    Relocation relocation = new Relocation();
    // One segment is a file, or its tail, that was written at once.
    if (session != null
        && inline.size() > 1
        && running.size() < FILES_MAX
        && running.putIfAbsent(file, relocation) == null) {
      parts
          .background()
          .execute(() -> run(file, relocation, () -> copy(file, session, inline), isOpen));
    }
  }

  /** Uploads inline segments in the file's format. Blocks. */
  InlineCopy copy(FileContent file, MetaSession session, List<InlineSegment> inline) {
    return InlineCopy.upload(parts, session, file.inode(), inline, settings.of(file));
  }

  private void run(
      FileContent file,
      Relocation relocation,
      Supplier<InlineCopy> upload,
      BooleanSupplier isOpen) {
    try {
      relocation.copy = upload.get();
      relocation.uploadEnded.complete(null);
      Waiting.upTo(relocation.taken, Duration.ofMillis(LINGER_MILLIS));
      Waiting.until(file.flushed());
      parts
          .behind()
          .runAtomically(
              () -> {
                if (!relocation.taken.isDone() && isOpen.getAsBoolean()) {
                  queueUploaded(file);
                }
              });
    } catch (FsException e) {
      LOG.debug("inline data of inode {} stays inline: {}", file.inode(), e.getMessage());
    } finally {
      boolean isUnused = parts.behind().atomically(() -> running.remove(file, relocation));
      relocation.uploadEnded.complete(null);
      InlineCopy copy = relocation.copy;
      if (isUnused && copy != null) {
        parts.blocks().abandon(copy.session(), copy.block());
      }
    }
  }

  /** As {@link #queueUploaded}, after waiting for an upload in flight. */
  void finish(FileContent file) {
    Relocation relocation = running.get(file);
    if (relocation != null) {
      Waiting.until(relocation.uploadEnded);
      queueUploaded(file);
    }
  }

  /** Writes the file's relocation behind, if its copy is uploaded. Waits for no server. */
  void queueUploaded(FileContent file) {
    Relocation relocation = running.get(file);
    InlineCopy copy = relocation == null ? null : relocation.copy;
    if (relocation == null || copy == null) {
      return;
    }
    parts
        .behind()
        .runAtomically(
            () -> {
              if (relocation.equals(running.get(file))
                  && copy.session().alive()
                  && queue(file, copy)) {
                running.remove(file);
                copy.session().retire(copy.block().block());
                relocation.taken.complete(null);
              }
            });
  }

  /** In steps that cut few enough segments to be certain. Returns whether the block is in use. */
  private boolean queue(FileContent file, InlineCopy copy) {
    if (changeable(file) == null) { // first: only then is the map current
      return false;
    }
    List<Segment> extents = copy.replacing(file.ask(CommittedContent::knownInline).segments());
    List<Segment> previous = List.of();
    for (int from = 0; from < extents.size(); from += ContentAhead.CUTS_MAX - 1) {
      // Each step rewrites the last extent of the one before, so that a range stays one extent.
      List<Segment> step = new ArrayList<>(previous);
      step.addAll(
          extents.subList(from, Math.min(extents.size(), from + ContentAhead.CUTS_MAX - 1)));
      int movedBytes = step.stream().skip(previous.size()).mapToInt(Segment::length).sum();
      List<Segment> merged = InlineCopy.merged(step);
      if (!queueStep(file, merged, from == 0 ? List.of(copy.block()) : List.of(), movedBytes)) {
        break;
      }
      previous = List.of(merged.getLast());
    }
    return !previous.isEmpty();
  }

  private boolean queueStep(
      FileContent file, List<Segment> extents, List<BlockInfo> blocks, int movedBytes) {
    long now = parts.clock().nanos();
    Attributes before = changeable(file);
    if (before == null) {
      return false;
    }
    Attributes after = NewContent.relocated(before, movedBytes);
    var write = new Mutation.WriteData(file.inode(), extents, blocks, before.times().mtime());
    queued.add(write);
    if (!parts.behind().add(new Foreseen(write, List.of(after), now))) {
      queued.remove(write);
      return false;
    }
    file.told(known -> known.relocated(after, extents, blocks));
    parts.metadata().ownContents().made(after);
    parts.attributes().learned(after, now);
    return true;
  }

  /** The attributes if a write is certain to meet the cached map, and to change nothing else. */
  private @Nullable Attributes changeable(FileContent file) {
    InodeId inode = file.inode();
    Attributes cached = parts.attributes().known(inode);
    FileContent.Told mapped = file.lastTold();
    return cached != null
            && mapped != null
            && cached.content().version() == mapped.attributes().content().version()
            && parts.behind().isOn()
            && parts.behind().leases().mayChange(inode)
            && parts.attributes().lacksCapability(inode)
            && !file.reservations().isPending()
        ? cached
        : null;
  }

  boolean isIdle() {
    return running.isEmpty();
  }

  /** Forgets a write-behind change that has its outcome; returns whether it was a relocation. */
  boolean ended(Mutation change) {
    return change instanceof Mutation.WriteData && queued.remove(change);
  }
}
