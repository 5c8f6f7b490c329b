package io.distfs.benchmark.mount;

import io.distfs.shared.libc.OpenFlags;
import io.distfs.shared.workload.AppendWorkload;
import io.distfs.shared.workload.RandomWorkload;
import io.distfs.shared.workload.SequentialWorkload;
import io.distfs.shared.workload.SmallFilesWorkload;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** All workloads in order, each group on its own; a group that fails is reported, not fatal. */
public final class Suite {
  /** The groups there are. */
  public static final List<String> GROUPS =
      List.of(
          "ramp",
          "big",
          "small",
          "list",
          "cached",
          "append",
          "database",
          "tree",
          "shared",
          "ccache",
          "provider");

  /** The workloads whose context switches and system calls are of interest. */
  public static final Set<String> COUNTED = Set.of("seq_read_cold", "rand_read_4k_16t_direct");

  private static final int RANDOM_READ_THREADS = 16;
  private static final int CREATE_THREADS = 8;
  private static final int RAMP_STEP = 500;
  private static final List<Integer> RAMP_CALLS = List.of(0, 1000, 3000, 6000, 12_000, 30_000);

  private final Target target;
  private final Sizes sizes;
  private final WarmUp warmUp;
  private final @Nullable Path archive;
  private final @Nullable ProviderWorkload provider;
  private final @Nullable Path secondMount;
  private final JsonReport report;

  /** How much each workload does. */
  public record Sizes(int bigMebibytes, int files, int appends, int seconds) {
    /** The figures of record. */
    public static final Sizes FULL = new Sizes(1024, 4000, 500, 3);

    /** A quick look. */
    public static final Sizes QUICK = new Sizes(128, 800, 60, 2);
  }

  /**
   * What some workloads need.
   *
   * @param archive what the tree workload unpacks; null: it cannot run
   * @param provider the workload of that group; null if it cannot run
   * @param secondMount the target directory as another mount shows it; null if there is none
   */
  public record Given(
      @Nullable Path archive, @Nullable ProviderWorkload provider, @Nullable Path secondMount) {}

  /**
   * A suite on this target; the tree workload needs an archive.
   *
   * @param warmUpSeconds how long work like what is measured is done before it; 0 for none
   */
  public Suite(Target target, Sizes sizes, int warmUpSeconds, Given given, JsonReport report) {
    this.target = target;
    this.sizes = sizes;
    this.warmUp = new WarmUp(target.directory(), warmUpSeconds);
    this.archive = given.archive();
    this.provider = given.provider();
    this.secondMount = given.secondMount();
    this.report = report;
  }

  /** Runs the groups named; returns whether all of them finished. */
  public boolean run(Set<String> groups) throws InterruptedException {
    boolean complete = true;
    for (String group : GROUPS) {
      if (groups.contains(group)) {
        complete &= runGroup(group);
        complete &= clearAfter(group);
      }
    }
    return complete;
  }

  // Also after a failure: the next group would find these files.
  private boolean clearAfter(String group) throws InterruptedException {
    try {
      target.clear();
      return true;
    } catch (IOException e) {
      report.failed(group, e);
      return false;
    }
  }

  // A benchmark group may fail in any way its tools fail; the report carries the reason.
  private boolean runGroup(String group) throws InterruptedException {
    try {
      switch (group) {
        case "ramp" -> ramp();
        case "big" -> big();
        case "small" -> small();
        case "list" -> list();
        case "cached" -> cached();
        case "append" -> append();
        case "database" -> database();
        case "tree" -> tree();
        case "shared" -> shared();
        case "ccache" -> CompilerCacheWorkload.run(target.directory(), secondMount(), report);
        case "provider" -> provider();
        default -> throw new IllegalArgumentException("no such group: " + group);
      }
      return true;
    } catch (IOException e) {
      report.failed(group, e);
      return false;
    }
  }

  private Path cold(Path entry) throws IOException, InterruptedException {
    Path cold = target.cold(entry);
    warmUp.reading();
    return cold;
  }

  /** The latency of fsync as a new system warms up. */
  private void ramp() throws IOException {
    AppendWorkload append = new AppendWorkload(target.directory().resolve("log"));
    for (int done = 0; done <= RAMP_CALLS.getLast(); done += RAMP_STEP) {
      boolean isReported = RAMP_CALLS.contains(done);
      append.run(
          "fsync_after_" + done,
          RAMP_STEP,
          (name, value, unit) -> {
            if (isReported && name.endsWith("_p50")) {
              report.figure(name, value, unit);
            }
          });
    }
  }

  private void big() throws IOException, InterruptedException {
    Path file = target.directory().resolve("big");
    warmUp.writing(sizes.bigMebibytes());
    new SequentialWorkload(file, sizes.bigMebibytes()).write("seq_write_fsync", report);
    SequentialWorkload sequential = new SequentialWorkload(cold(file), sizes.bigMebibytes());
    sequential.read("seq_read_cold", report);
    sequential.read("seq_read_warm", report);
    long nanos = TimeUnit.SECONDS.toNanos(sizes.seconds());
    Path cold = cold(file);
    RandomWorkload reads = new RandomWorkload(cold, RANDOM_READ_THREADS, nanos);
    reads.read("rand_read_4k_16t", 0, report);
    reads.read("rand_read_4k_16t_direct", OpenFlags.O_DIRECT, report);
    new RandomWorkload(cold, 1, nanos).write("rand_write_4k_fdatasync", report);
  }

  private SmallFilesWorkload coldFiles(Path base) throws IOException, InterruptedException {
    return new SmallFilesWorkload(cold(base), sizes.files());
  }

  private void small() throws IOException, InterruptedException {
    Path base = target.directory().resolve("small");
    SmallFilesWorkload files = new SmallFilesWorkload(base, sizes.files());
    files.makeDirectories();
    warmUp.smallFiles(1);
    files.create("create_4k_1t", 1, false, report);
    files = coldFiles(base);
    files.stat("stat_cold", report);
    files.stat("stat_warm", report);
    files = coldFiles(base);
    files.list("ls_lR_cold", report);
    files.list("ls_lR_warm", report);
    files = coldFiles(base);
    files.read("read_small_cold", report);
    files.read("read_small_warm", report);
    warmUp.smallFiles(1);
    files.rename("rename", report);
    files.unlink("unlink", true, 1, report);
    // As at the first create: a folder from before a restart is less well known to the client.
    base = target.directory().resolve("small-again");
    files = new SmallFilesWorkload(base, sizes.files());
    files.makeDirectories();
    warmUp.smallFiles(CREATE_THREADS);
    files.create("create_4k_8t", CREATE_THREADS, false, report);
    files.unlink("unlink_8t", false, CREATE_THREADS, report);
    files.create("create_4k_fsync", 1, true, report);
    files = coldFiles(base);
    files.overwrite("overwrite_4k_cold", report);
    files.unlink("unlink_overwritten", false, 1, report);
    directories();
  }

  private void directories() throws IOException {
    Path parent = Files.createDirectory(target.directory().resolve("directories"));
    eachEntry("mkdir", parent, Files::createDirectory);
    eachEntry("rmdir", parent, Files::delete);
  }

  private void eachEntry(String name, Path parent, SmallFilesWorkload.FileOperation operation)
      throws IOException {
    int count = sizes.files() / 4;
    long begin = report.begin(name);
    for (int i = 0; i < count; i++) {
      operation.on(parent.resolve("d" + i));
    }
    report.rate(name, count, System.nanoTime() - begin, "dirs/s");
  }

  private void list() throws IOException, InterruptedException {
    Path directory = target.directory().resolve("list");
    new LongListWorkload(directory).create();
    LongListWorkload list = new LongListWorkload(cold(directory));
    list.list("ls_l_5000_cold", report);
    list.list("ls_l_5000_warm", report);
  }

  private void cached() throws IOException {
    Path file = target.directory().resolve("cached");
    new CachedWorkload(file, TimeUnit.SECONDS.toNanos(sizes.seconds())).run(report);
  }

  private void append() throws IOException, InterruptedException {
    AppendWorkload append = new AppendWorkload(target.directory().resolve("log"));
    warmUp.appending();
    append.run("append_1k_fsync", sizes.appends(), report);
    Path file = target.directory().resolve("big");
    append.runDuring(
        "append_during_write", new SequentialWorkload(file, sizes.bigMebibytes()), report);
  }

  private void database() throws IOException, InterruptedException {
    new DatabaseWorkload(target.directory().resolve("database"), sizes.appends()).run(report);
  }

  private void tree() throws IOException, InterruptedException {
    if (archive == null) {
      throw new IOException("no archive given: --tree FILE.tar");
    }
    new TreeWorkload(archive, target).run(report);
  }

  private void shared() throws IOException, InterruptedException {
    SharedDirectoryWorkload shared =
        new SharedDirectoryWorkload(target.directory(), secondMount(), sizes.files());
    warmUp.smallFiles(1);
    shared.alternate("create_4k_2m_alternating", report);
    shared.contend("create_4k_2m_concurrent", report);
    new VisibilityWorkload(target.directory(), secondMount(), sizes.appends() / 2).run(report);
  }

  private Path secondMount() throws IOException {
    if (secondMount == null) {
      throw new IOException("no second mount given: --second-mount DIRECTORY");
    }
    return secondMount;
  }

  private void provider() throws IOException, InterruptedException {
    if (provider == null) {
      throw new IOException("no cluster given: --provider URI");
    }
    provider.run(sizes, report);
  }
}
