package io.distfs.integration.fsx;

import static io.distfs.integration.syscall.Flags.O_CREAT;
import static io.distfs.integration.syscall.Flags.O_EXCL;
import static io.distfs.integration.syscall.Flags.O_RDWR;

import io.distfs.integration.syscall.Data;
import io.distfs.integration.syscall.Descriptors;
import io.distfs.integration.syscall.Names;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;

/** A file with its oracle, its view on each mount and its history. Confined to one thread. */
final class SharedFile implements AutoCloseable {
  private static final int HISTORY_LINES_SHOWN = 30;

  private final FileKind kind;
  private final Path path;
  private final LocalFile oracle;
  private final RangePicker ranges;
  private final List<FileView> views = new ArrayList<>();
  private final List<String> history = new ArrayList<>();

  /** Creates the file on the first mount. */
  SharedFile(FileKind kind, List<Path> pathOnEachMount, LocalFile oracle, RandomGenerator random) {
    this.kind = kind;
    this.path = pathOnEachMount.getFirst();
    this.oracle = oracle;
    this.ranges = new RangePicker(random, kind.sizeMax());
    for (Path seen : pathOnEachMount) {
      views.add(new FileView(views.size(), seen, random));
    }
    Descriptors.close(Descriptors.open(path.toString(), O_RDWR | O_CREAT | O_EXCL, 0600));
  }

  FileKind kind() {
    return kind;
  }

  RangePicker ranges() {
    return ranges;
  }

  long size() {
    return oracle.size();
  }

  byte[] expected(Range range) {
    return oracle.read(range);
  }

  /** The view of a mount, with all its descriptors open. */
  FileView openOn(int mount) {
    FileView view = views.get(mount);
    List<OpenMode> opened = view.open();
    if (!opened.isEmpty()) {
      log(view, "open " + opened);
    }
    return view;
  }

  /** Repeats on the oracle what a mount has done. */
  void changed(FileView by, Consumer<LocalFile> change) {
    long before = oracle.size();
    change.accept(oracle);
    long after = oracle.size();
    if (after != before) {
      ranges.resized(after);
      views.stream()
          .filter(view -> view.mount() != by.mount())
          .forEach(view -> view.resizedByAnotherMount(before, after));
    }
  }

  /** Called before the call, so that the one that fails is the last line. */
  void log(FileView view, String call) {
    history.add("  size %8d, mount %d: %s".formatted(size(), view.mount(), call));
  }

  String lastCalls() {
    int first = Math.max(0, history.size() - HISTORY_LINES_SHOWN);
    return String.join("\n", history.subList(first, history.size()));
  }

  /** A removed file counts for its quota a little longer, so it is emptied first. */
  @Override
  public void close() {
    views.forEach(FileView::close);
    oracle.close();
    Data.truncate(path.toString(), 0);
    Names.unlink(path.toString());
  }
}
