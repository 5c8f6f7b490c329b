package io.distfs.shared.fs;

import java.util.Comparator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * How cold data is stored: a value of the setting {@code class}. Prints as people type it.
 * Immutable.
 */
public sealed interface StorageClass {
  /** The default. */
  StorageClass REPLICAS = new Replicas();

  /** A block of several files takes the first of their classes. */
  Comparator<StorageClass> WARMEST_FIRST =
      Comparator.comparingInt(StorageClass::coldness).thenComparingLong(StorageClass::number);

  /** The value in rows and messages. */
  long number();

  /** Whole copies, as data is written. */
  record Replicas() implements StorageClass {
    @Override
    public long number() {
      return 0;
    }

    @Override
    public String toString() {
      return "replicas";
    }
  }

  /** Reed-Solomon: any {@code data} of the shards give the block. */
  record Coded(int data, int parity) implements StorageClass {
    /** Most data shards. */
    public static final int DATA_MAX = 16;

    /** Most parity shards. */
    public static final int PARITY_MAX = 4;

    private static final Pattern TEXT = Pattern.compile("ec:(\\d{1,2})\\+(\\d)");

    public Coded {
      if (!isValid(data, parity)) {
        throw new IllegalArgumentException("erasure code " + data + "+" + parity);
      }
    }

    private static boolean isValid(long data, long parity) {
      return data >= 2 && data <= DATA_MAX && parity >= 1 && parity <= PARITY_MAX;
    }

    private static @Nullable Coded of(long data, long parity) {
      return isValid(data, parity) ? new Coded((int) data, (int) parity) : null;
    }

    /** Data and parity shards. */
    public int shards() {
      return data + parity;
    }

    /**
     * The length of each shard of a block: whole checksum units, so that readers verify them as the
     * block's.
     */
    public int shardBytes(int blockBytes) {
      return Math.ceilDiv(blockBytes, data * BlockInfo.CHECKSUM_UNIT_BYTES)
          * BlockInfo.CHECKSUM_UNIT_BYTES;
    }

    @Override
    public long number() {
      return ((long) data << Byte.SIZE) | parity;
    }

    @Override
    public String toString() {
      return "ec:" + data + "+" + parity;
    }
  }

  /** In an object store. Its name is part of the number, so that a setting needs no lookup. */
  record InStore(String name) implements StorageClass {
    private static final String PREFIX = "s3:";
    private static final Pattern NAME = Pattern.compile("[a-z0-9-]{1,10}");
    private static final String DIGITS = " abcdefghijklmnopqrstuvwxyz0123456789-";
    private static final long MARK = 1L << 62;

    public InStore {
      if (!NAME.matcher(name).matches()) {
        throw new IllegalArgumentException("the name of a store has 1 to 10 of a-z, 0-9 and -");
      }
    }

    private static @Nullable InStore named(String name) {
      return NAME.matcher(name).matches() ? new InStore(name) : null;
    }

    private static @Nullable InStore numbered(long number) {
      StringBuilder name = new StringBuilder();
      for (long rest = number - MARK; rest > 0; rest /= DIGITS.length()) {
        name.append(DIGITS.charAt((int) (rest % DIGITS.length())));
      }
      return named(name.reverse().toString());
    }

    @Override
    public long number() {
      return MARK
          + name.chars()
              .mapToLong(DIGITS::indexOf)
              .reduce(0, (sum, digit) -> sum * DIGITS.length() + digit);
    }

    @Override
    public String toString() {
      return PREFIX + name;
    }
  }

  /** As {@link #of}, where it must be a store. */
  static InStore store(long number) {
    if (find(number) instanceof InStore store) {
      return store;
    }
    throw new IllegalArgumentException("class " + number + " is no store");
  }

  /** Reverses {@link #number}; null if no class has it. */
  static @Nullable StorageClass find(long number) {
    if (number >= InStore.MARK) {
      return InStore.numbered(number);
    }
    return number == 0 ? REPLICAS : Coded.of(number >> Byte.SIZE, number & 0xFF);
  }

  /** As {@link #find}, with an IllegalArgumentException. */
  static StorageClass of(long number) {
    StorageClass found = find(number);
    if (found == null) {
      throw new IllegalArgumentException("unknown storage class " + number);
    }
    return found;
  }

  /** Null unless the text is a class. */
  static @Nullable StorageClass parse(String text) {
    if (text.startsWith(InStore.PREFIX)) {
      return InStore.named(text.substring(InStore.PREFIX.length()));
    }
    Matcher coded = Coded.TEXT.matcher(text);
    if (coded.matches()) {
      return Coded.of(Long.parseLong(coded.group(1)), Long.parseLong(coded.group(2)));
    }
    return text.equals(REPLICAS.toString()) ? REPLICAS : null;
  }

  private static int coldness(StorageClass of) {
    return switch (of) {
      case Replicas _ -> Integer.MIN_VALUE;
      case Coded coded -> -coded.parity();
      case InStore _ -> 0;
    };
  }
}
