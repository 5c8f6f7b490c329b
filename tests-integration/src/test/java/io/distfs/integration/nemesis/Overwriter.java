package io.distfs.integration.nemesis;

import static org.assertj.core.api.Assertions.assertThat;

import io.distfs.client.admin.AdminSession;
import io.distfs.client.vfs.Vfs;
import io.distfs.shared.error.FsException;
import io.distfs.shared.fs.ByteString;
import io.distfs.shared.fs.FileName;
import io.distfs.shared.fs.NewMode;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.id.SnapshotIds;
import io.distfs.shared.message.Mutation;
import io.distfs.shared.message.Result;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/**
 * Gives compaction work: overwrites parts of one file, and has a second client compare it with a
 * copy in memory. It can also keep a snapshot, which is compared likewise. Confined to a thread.
 */
final class Overwriter implements AutoCloseable {
  /** In the report of a difference. */
  static final String WRONG = "reads other bytes than were written";

  private static final int FILE_BYTES = 2 << 20;

  /** Too long to be stored inline. */
  private static final int WRITE_BYTES = 80 << 10;

  private static final int WRITES_PER_CHECK = 8;
  private static final int WRITES_PER_SNAPSHOT = 24;
  private static final int REST_NANOS = 40_000_000;
  private static final int CREATE_TO_WRITE = 0101;
  private static final Duration END_MAX = Duration.ofSeconds(5);
  private static final FileName NAME = FileName.of("overwritten");

  private final Place place;
  private final Transcript record;
  private final SplittableRandom random;
  private final @Nullable AdminSession admin;
  private final byte[] content = new byte[FILE_BYTES];
  private final Vfs writer;
  private final Vfs reader;
  private @Nullable InodeId file;
  private @Nullable Kept kept;
  private int files;
  private int snapshots;

  private record Kept(FileName name, InodeId file, ByteString content) {}

  Overwriter(Place place, Transcript record, SplittableRandom random, boolean withSnapshots) {
    this.place = place;
    this.record = record;
    this.random = random;
    this.writer = place.connect("overwriter");
    this.reader = place.connect("checker");
    this.admin = withSnapshots ? new AdminSession(place.servers(), "snapshots") : null;
  }

  /** After an error the file's content is unknown, so another is begun. */
  void writeUntil(AtomicBoolean over) {
    while (!over.get()) {
      try {
        overwriteNewFile(over);
      } catch (FsException e) {
        file = null;
        record.failed(0, NAME, e);
        LockSupport.parkNanos(REST_NANOS);
      }
    }
  }

  private void overwriteNewFile(AtomicBoolean over) {
    Vfs.OpenFile open =
        writer.create(
            place.folder(),
            FileName.of(NAME.toString() + files++),
            NewMode.of(0100644),
            CREATE_TO_WRITE,
            Client.ROOT);
    try {
      file = open.inode();
      write(open, 0, FILE_BYTES);
      for (int writes = 1; !over.get(); writes++) {
        write(open, random.nextInt(FILE_BYTES - WRITE_BYTES), WRITE_BYTES);
        if (writes % WRITES_PER_CHECK == 0) {
          check(reader);
        }
        if (admin != null && writes % WRITES_PER_SNAPSHOT == 1) {
          replaceSnapshot(admin, open.inode());
        }
        LockSupport.parkNanos(REST_NANOS);
      }
    } finally {
      writer.release(open);
    }
  }

  /** The data compresses to about half, and some of it recurs. */
  private void write(Vfs.OpenFile open, int offset, int length) {
    new Blob(random.nextInt(64), length).content().get(content, offset, length);
    for (int done = 0; done < length; done += WRITE_BYTES) {
      int _ =
          writer.write(
              open,
              offset + done,
              ByteBuffer.wrap(content, offset + done, Math.min(WRITE_BYTES, length - done))
                  .slice());
    }
    writer.sync(open, false);
  }

  private void replaceSnapshot(AdminSession session, InodeId live) {
    Kept old = kept;
    FileName name = FileName.of("s" + snapshots++);
    var taken =
        (Result.Granted) session.metadata().mutate(new Mutation.TakeSnapshot(place.folder(), name));
    kept = new Kept(name, SnapshotIds.of(taken.first(), live), ByteString.wrap(content.clone()));
    if (old != null) {
      session.metadata().mutate(new Mutation.DeleteSnapshot(place.folder(), old.name()));
    }
  }

  /** Compares once more, through a client that has nothing cached. */
  void checkAnew() {
    Vfs fresh = place.connect("last checker");
    try {
      check(fresh);
    } catch (FsException e) {
      throw new AssertionError("the last check was told " + e.getMessage(), e);
    } finally {
      fresh.close(END_MAX);
    }
    System.out.printf("%d files overwritten, %d snapshots taken%n", files, snapshots);
  }

  private void check(Vfs client) {
    if (file != null) {
      compare(client, file, ByteBuffer.wrap(content));
    }
    if (kept != null) {
      compare(client, kept.file(), kept.content().asBuffer());
    }
  }

  static void compare(Vfs client, InodeId inode, ByteBuffer wanted) {
    Vfs.OpenFile open = client.open(inode, 0, Client.ROOT);
    try {
      ByteBuffer found = ByteBuffer.allocate(wanted.remaining() + 1);
      int _ = client.read(open, 0, found);
      assertThat(found.flip().mismatch(wanted))
          .as("offset at which inode %s %s", inode, WRONG)
          .isNegative();
    } finally {
      client.release(open);
    }
  }

  @Override
  public void close() {
    writer.close(END_MAX);
    reader.close(END_MAX);
    if (admin != null) {
      admin.close();
    }
  }
}
