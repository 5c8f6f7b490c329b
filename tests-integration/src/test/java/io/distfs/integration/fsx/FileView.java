package io.distfs.integration.fsx;

import static io.distfs.integration.syscall.Flags.MAP_PRIVATE;
import static io.distfs.integration.syscall.Flags.MAP_SHARED;
import static io.distfs.integration.syscall.Flags.PROT_READ;

import io.distfs.integration.syscall.Descriptors;
import io.distfs.integration.syscall.FailedCall;
import io.distfs.integration.syscall.LinuxError;
import io.distfs.integration.syscall.Mapping;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/** A file as one mount has it open and mapped. Confined to one thread. */
final class FileView implements AutoCloseable {
  /** An open file. */
  record Descriptor(OpenMode mode, int fd) {
    /** The nearest range that this descriptor accepts on any filesystem. */
    Range fit(Range range) {
      return mode == OpenMode.O_DIRECT ? range.alignedTo(Range.PAGE_BYTES) : range;
    }
  }

  private final int mount;
  private final Path path;
  private final RandomGenerator random;

  /** In the order of opening, on which it depends whether a reader uses the page cache. */
  private final List<OpenMode> modes = new ArrayList<>(List.of(OpenMode.O_RDWR, OpenMode.O_RDONLY));

  private final Set<OpenMode> neverReopened = EnumSet.noneOf(OpenMode.class);
  private final Map<OpenMode, Descriptor> open = new EnumMap<>(OpenMode.class);
  private final boolean keepsMapping;
  private @Nullable Mapping keptMapping;
  private boolean mayCacheSmallerSize;
  private boolean mayCacheLargerSize;

  FileView(int mount, Path path, RandomGenerator random) {
    this.mount = mount;
    this.path = path;
    this.random = random;
    this.keepsMapping = random.nextBoolean();
    if (random.nextInt(3) > 0) {
      modes.add(OpenMode.O_APPEND);
    }
    if (random.nextInt(3) == 0) {
      modes.add(OpenMode.O_DIRECT);
    }
    Collections.shuffle(modes, random);
    modes.stream().filter(_ -> random.nextBoolean()).forEach(neverReopened::add);
  }

  int mount() {
    return mount;
  }

  /** Opens the descriptors that are closed, and returns their modes. */
  List<OpenMode> open() {
    List<OpenMode> closed = modes.stream().filter(mode -> !open.containsKey(mode)).toList();
    for (OpenMode mode : closed) {
      open.put(mode, new Descriptor(mode, Descriptors.open(path.toString(), mode.flags())));
    }
    return closed;
  }

  /** Closes the descriptors that do not last the whole round, and returns their modes. */
  List<OpenMode> closeSome() {
    List<OpenMode> closing = modes.stream().filter(mode -> !neverReopened.contains(mode)).toList();
    closing.forEach(mode -> Descriptors.close(Objects.requireNonNull(open.remove(mode)).fd()));
    return closing;
  }

  List<Descriptor> descriptors() {
    return List.copyOf(open.values());
  }

  boolean has(OpenMode mode) {
    return open.containsKey(mode);
  }

  /** Any open descriptor with one of the modes. */
  Descriptor descriptor(OpenMode... wanted) {
    List<OpenMode> accepted = List.of(wanted);
    List<Descriptor> found =
        open.values().stream().filter(one -> accepted.contains(one.mode())).toList();
    return found.get(random.nextInt(found.size()));
  }

  /** A mapping from offset 0 that lasts from its first use to the end, if this view keeps one. */
  Optional<Mapping> keptMapping(int length) {
    if (keepsMapping && keptMapping == null) {
      keptMapping = map(descriptor(OpenMode.O_RDWR, OpenMode.O_RDONLY), new Range(0, length));
    }
    return Optional.ofNullable(keptMapping);
  }

  /**
   * With libfuse 2, or before Linux 6.6, a file that bypasses the page cache maps only privately.
   */
  static Mapping map(Descriptor descriptor, Range range) {
    try {
      return Mapping.mmap(descriptor.fd(), range.length(), PROT_READ, MAP_SHARED, range.offset());
    } catch (FailedCall e) {
      if (e.errno() != LinuxError.ENODEV.number()) {
        throw e;
      }
      return Mapping.mmap(descriptor.fd(), range.length(), PROT_READ, MAP_PRIVATE, range.offset());
    }
  }

  void resizedByAnotherMount(long before, long after) {
    mayCacheSmallerSize |= after > before;
    mayCacheLargerSize |= after < before;
  }

  /** This mount has truncated the file, so its kernel has the exact size. */
  void truncated() {
    mayCacheSmallerSize = false;
    mayCacheLargerSize = false;
  }

  boolean isExemptAfterGrowth(Exemption exemption) {
    return mayCacheSmallerSize && exemption.isInForce();
  }

  boolean isExemptAfterTruncation(Exemption exemption) {
    return mayCacheLargerSize && exemption.isInForce();
  }

  @Override
  public void close() {
    if (keptMapping != null) {
      keptMapping.close();
    }
    open.values().forEach(descriptor -> Descriptors.close(descriptor.fd()));
  }
}
