package io.distfs.benchmark.mount;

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
      List.of("big", "small", "list", "cached", "append", "database", "tree", "shared");

  private static final int RANDOM_READ_THREADS = 16;
  private static final int CREATE_THREADS = 8;

  private final Target target;
  private final Sizes sizes;
  private final WarmUp warmUp;
  private final @Nullable Path archive;
  private final @Nullable ProcessCpu server;
  private final @Nullable Path secondMount;
  private final JsonReport report;

  /** How much each workload does. */
  public record Sizes(int bigMebibytes, int files, int appends, int seconds) {
    /** The figures of record. */
    public static final Sizes FULL = new Sizes(1024, 4000, 500, 5);

    /** A quick look. */
    public static final Sizes QUICK = new Sizes(128, 800, 60, 2);
  }

  /**
   * What some workloads need.
   *
   * @param archive what the tree workload unpacks; null: it cannot run
   * @param server the process whose CPU time is told, null for none
   * @param secondMount the target directory as another mount shows it; null if there is none
   */
  public record Given(
      @Nullable Path archive, @Nullable ProcessCpu server, @Nullable Path secondMount) {}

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
    this.server = given.server();
    this.secondMount = given.secondMount();
    this.report = report;
  }

  /** Runs the groups named; returns whether all of them finished. */
  public boolean run(Set<String> groups) throws InterruptedException {
    boolean complete = true;
    for (String group : GROUPS) {
      if (groups.contains(group)) {
        complete &= runGroup(group);
      }
    }
    return complete;
  }

  // A benchmark group may fail in any way its tools fail; the report carries the reason.
  private boolean runGroup(String group) throws InterruptedException {
    try {
      switch (group) {
        case "big" -> big();
        case "small" -> small();
        case "list" -> list();
        case "cached" -> cached();
        case "append" -> append();
        case "database" -> database();
        case "tree" -> tree();
        case "shared" -> shared();
        default -> throw new IllegalArgumentException("no such group: " + group);
      }
      return true;
    } catch (IOException e) {
      report.failed(group, e);
      return false;
    }
  }

  private void makeCold() throws IOException, InterruptedException {
    target.makeCold();
    warmUp.reading();
  }

  private void big() throws IOException, InterruptedException {
    Path file = target.directory().resolve("big");
    SequentialWorkload sequential = new SequentialWorkload(file, sizes.bigMebibytes());
    warmUp.writing(sizes.bigMebibytes());
    sequential.write("seq_write_fsync", report);
    makeCold();
    sequential.read("seq_read_cold", report);
    sequential.read("seq_read_warm", report);
    makeCold();
    new RandomWorkload(file, RANDOM_READ_THREADS, TimeUnit.SECONDS.toNanos(sizes.seconds()))
        .read("rand_read_4k_16t", 0, report);
    Files.delete(file);
  }

  private void small() throws IOException, InterruptedException {
    SmallFilesWorkload files =
        new SmallFilesWorkload(target.directory().resolve("small"), sizes.files());
    files.makeDirectories();
    warmUp.smallFiles(1);
    files.create("create_4k_1t", 1, false, report);
    makeCold();
    files.stat("stat_cold", report);
    files.stat("stat_warm", report);
    makeCold();
    files.list("ls_lR_cold", report);
    files.list("ls_lR_warm", report);
    makeCold();
    files.read("read_small_cold", report);
    files.read("read_small_warm", report);
    warmUp.smallFiles(1);
    files.rename("rename", report);
    files.unlink("unlink", true, 1, report);
    // As at the first create: a folder from before a restart is less well known to the client.
    files.removeDirectories();
    files.makeDirectories();
    warmUp.smallFiles(CREATE_THREADS);
    files.create("create_4k_8t", CREATE_THREADS, false, report);
    files.unlink("unlink_8t", false, CREATE_THREADS, report);
    files.create("create_4k_fsync", 1, true, report);
    makeCold();
    files.overwrite("overwrite_4k_cold", report);
    files.unlink("unlink_overwritten", false, 1, report);
    files.removeDirectories();
  }

  private void list() throws IOException, InterruptedException {
    LongListWorkload list = new LongListWorkload(target.directory().resolve("list"));
    list.create();
    makeCold();
    list.list("ls_l_5000_cold", report);
    list.list("ls_l_5000_warm", report);
    list.remove();
  }

  private void cached() throws IOException {
    Path file = target.directory().resolve("cached");
    new CachedWorkload(file, TimeUnit.SECONDS.toNanos(sizes.seconds()), server).run(report);
  }

  private void append() throws IOException, InterruptedException {
    AppendWorkload append = new AppendWorkload(target.directory().resolve("log"));
    warmUp.appending();
    append.run("append_1k_fsync", sizes.appends(), report);
    Path file = target.directory().resolve("big");
    append.runDuring(
        "append_during_write", new SequentialWorkload(file, sizes.bigMebibytes()), report);
    Files.delete(file);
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
    if (secondMount == null) {
      throw new IOException("no second mount given: --second-mount DIRECTORY");
    }
    SharedDirectoryWorkload shared =
        new SharedDirectoryWorkload(target.directory(), secondMount, sizes.files());
    warmUp.smallFiles(1);
    shared.alternate("create_4k_2m_alternating", report);
    shared.contend("create_4k_2m_concurrent", report);
  }
}
