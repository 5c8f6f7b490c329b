package io.distfs.server.leader;

import static org.assertj.core.api.Assertions.assertThat;

import io.distfs.rules.apply.Clusters;
import io.distfs.rules.check.Verifier;
import io.distfs.rules.query.StoredExtents;
import io.distfs.rules.row.ExtentTable;
import io.distfs.rules.row.Records;
import io.distfs.server.compaction.Compactor;
import io.distfs.server.metadata.SingleEntry;
import io.distfs.server.store.BackgroundReads;
import io.distfs.server.task.Step;
import io.distfs.server.task.Task;
import io.distfs.shared.error.Errno;
import io.distfs.shared.fs.BlockEncoding;
import io.distfs.shared.fs.BlockInfo;
import io.distfs.shared.fs.ByteString;
import io.distfs.shared.fs.Credentials;
import io.distfs.shared.fs.Extent;
import io.distfs.shared.fs.FileName;
import io.distfs.shared.fs.FileType;
import io.distfs.shared.fs.Segment;
import io.distfs.shared.fs.Timestamp;
import io.distfs.shared.id.BlockId;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.id.ServerId;
import io.distfs.shared.id.SessionId;
import io.distfs.shared.maintenance.BlockBuild;
import io.distfs.shared.message.Command;
import io.distfs.shared.message.Mutation;
import io.distfs.shared.message.Outcome;
import io.distfs.shared.message.Result;
import io.distfs.shared.message.ServerReport;
import io.distfs.shared.runtime.Scheduler;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * A {@link SoleLeader} with one session, a manual clock, and servers that carry out every order
 * without data. It counts the rows that tasks read. Confined to a thread.
 */
public final class WalkRig implements AutoCloseable {
  public static final int BLOCK = Extent.BLOCK_BYTES_MAX;

  private static final List<ServerId> SERVERS =
      List.of(new ServerId(1), new ServerId(2), new ServerId(3));
  private static final int BATCH = 256;

  public final LeaderContext context;

  /** Has only the two clocks. */
  public final Scheduler clock;

  private final SoleLeader leader;
  private final SessionId session;
  private long seconds = Clusters.CREATED.seconds();
  private long sequence;
  private long nextInode;
  private long nextBlock;

  public WalkRig(Path directory, int level) {
    leader = new SoleLeader(directory, level, this::now);
    context = leader.context;
    clock =
        (Scheduler)
            Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {Scheduler.class},
                (_, method, _) ->
                    switch (method.getName()) {
                      case "nanos" -> TimeUnit.SECONDS.toNanos(seconds);
                      case "now" -> Instant.ofEpochSecond(seconds);
                      default -> throw new AssertionError(method);
                    });
    context.state().leadershipBegan(leader.term);
    SERVERS.forEach(
        server ->
            context
                .board()
                .put(new ServerReport(server, 1L << 50, 0, 0, 1, Long.MAX_VALUE, false)));
    session =
        ((Result.SessionOpened)
                system(new Mutation.OpenSession(new UUID(0, 1), ByteString.of("test"))))
            .session();
    nextInode = ((Result.Granted) send(new Mutation.GrantInodes(Mutation.GRANT_MAX))).first();
  }

  public Timestamp now() {
    return new Timestamp(seconds, 0);
  }

  public void pass(Duration time) {
    seconds += time.toSeconds();
  }

  public long entries() {
    return leader.entries;
  }

  /** One that hears of all changes from now on. */
  public Compactor newCompactor() {
    Compactor compactor =
        new Compactor(
            context,
            (_, _) ->
                CompletableFuture.completedFuture(new BlockBuild.Built(1, BlockEncoding.PLAIN)),
            clock);
    context.state().onChurn(compactor::noteChurn);
    context.state().onDataEvent(compactor::note);
    return compactor;
  }

  /** Steps a task until it pauses. Returns the rows that it and its commands have read. */
  public long round(Task task) {
    BackgroundReads reads = new BackgroundReads();
    reads.begin();
    try {
      while (task.step() instanceof Step.Progress) {}
      return reads.rows();
    } finally {
      reads.end();
    }
  }

  /** The same for three rounds, each after ten minutes. */
  public long settle(Task task) {
    long rows = 0;
    for (int round = 0; round < 3; round++) {
      pass(Duration.ofMinutes(10));
      rows += round(task);
    }
    return rows;
  }

  public Result system(Mutation mutation) {
    return apply(Command.system(mutation));
  }

  public Result send(Mutation mutation) {
    sequence++;
    return apply(new Command(session, sequence, sequence, mutation));
  }

  private Result apply(Command command) {
    Outcome outcome = SingleEntry.commit(leader, now(), command);
    assertThat(outcome.errno()).as("%s", command.mutation().getClass()).isEqualTo(Errno.OK);
    return outcome.result();
  }

  public InodeId make(InodeId parent, String name, FileType type) {
    InodeId inode = new InodeId(nextInode++);
    send(
        new Mutation.MakeNode(
            parent,
            FileName.of(name),
            inode,
            type.modeBits() | 0755,
            0,
            ByteString.EMPTY,
            Credentials.ROOT,
            true));
    return inode;
  }

  /** A file of so many full blocks. */
  public InodeId file(InodeId parent, String name, int blocks) {
    InodeId file = make(parent, name, FileType.REGULAR);
    write(file, 0, blocks, BLOCK, BLOCK);
    return file;
  }

  /** Writes consecutive extents, each the start of a block of its own. */
  public void write(InodeId file, long offset, int count, int extentBytes, int blockBytes) {
    for (int done = 0; done < count; ) {
      nextBlock = ((Result.Granted) send(new Mutation.GrantBlocks(BATCH, nextBlock))).first();
      List<Segment> extents = new ArrayList<>();
      List<BlockInfo> blocks = new ArrayList<>();
      for (; done < count && blocks.size() < BATCH; done++) {
        BlockId block = new BlockId(nextBlock++);
        extents.add(new Extent(offset + (long) done * extentBytes, extentBytes, block, 0));
        blocks.add(new BlockInfo(block, blockBytes, 1, SERVERS, SERVERS.size()));
      }
      send(new Mutation.WriteData(file, extents, blocks, now()));
    }
  }

  public InodeId cloneOf(InodeId source, long bytes, InodeId parent, String name) {
    InodeId clone = make(parent, name, FileType.REGULAR);
    for (long at = 0; at < bytes; ) {
      at +=
          ((Result.Advanced)
                  send(new Mutation.CloneRange(source, at, clone, at, bytes - at, now())))
              .done();
    }
    return clone;
  }

  public void punch(InodeId file, long offset, long length) {
    send(new Mutation.PunchHole(file, offset, length, now()));
  }

  /** The block of each extent of a file, live or in a snapshot. */
  public List<BlockInfo> blocksOf(InodeId file) {
    return context.read(
        reader -> {
          List<BlockInfo> blocks = new ArrayList<>();
          new StoredExtents(reader)
              .withHistory()
              .forEach(
                  ExtentTable.Inodes.of(file),
                  (_, extent) -> blocks.add(new Records(reader).referenced(extent.block()).info()));
          return blocks;
        });
  }

  public List<String> problems() {
    return context.read(Verifier::problems);
  }

  @Override
  public void close() {
    leader.close();
  }
}
