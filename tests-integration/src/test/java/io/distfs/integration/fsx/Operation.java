package io.distfs.integration.fsx;

import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.random.RandomGenerator;

/** What a mount does to a file in its turn, with the relative frequency. */
enum Operation {
  READ(24),
  WRITE(16),
  APPEND(8),
  TRUNCATE(6),
  ALLOCATE(4),
  PUNCH_HOLE(3),
  ZERO_RANGE(2),
  COPY_FILE_RANGE(4),
  SENDFILE(4),
  READ_KEPT_MAPPING(5),
  READ_NEW_MAPPING(4),

  /** All mounts take part. */
  MAPPED_WRITES(4),
  /** A write under a full quota. It counts only if it is refused, wholly or in part. */
  REFUSED_WRITE(8),
  REOPEN(2);

  private static final List<Operation> WEIGHTED =
      Arrays.stream(values())
          .flatMap(operation -> Collections.nCopies(operation.weight, operation).stream())
          .toList();

  private final int weight;

  Operation(int weight) {
    this.weight = weight;
  }

  boolean changesContent() {
    return switch (this) {
      case WRITE,
          APPEND,
          TRUNCATE,
          ALLOCATE,
          PUNCH_HOLE,
          ZERO_RANGE,
          COPY_FILE_RANGE,
          MAPPED_WRITES,
          REFUSED_WRITE ->
          true;
      case READ, SENDFILE, READ_KEPT_MAPPING, READ_NEW_MAPPING, REOPEN -> false;
    };
  }

  static Operation draw(RandomGenerator random) {
    return WEIGHTED.get(random.nextInt(WEIGHTED.size()));
  }
}
