package io.distfs.shared.sizing;

import io.distfs.shared.config.ByteSize;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * The JVM options that the user gives in {@code DISTFS_JAVA_OPTS}. They follow the derived ones on
 * the command line, and so override them. Immutable.
 */
public record JavaOptions(String text) {
  private static final Pattern HEAP =
      Pattern.compile("-Xm[nsx]|Heap[A-Za-z]*Size|NewSize|NewRatio");
  private static final Pattern CORES = Pattern.compile("ActiveProcessorCount=([1-9]\\d{0,5})");
  private static final Pattern DIRECT = Pattern.compile("MaxDirectMemorySize=(\\d+[a-zA-Z]?)");

  public JavaOptions {
    text = text.split("\n", 2)[0]; // the launcher ignores further lines
  }

  /** Those in this process's environment. */
  public static JavaOptions ofEnvironment() {
    return new JavaOptions(System.getenv().getOrDefault("DISTFS_JAVA_OPTS", ""));
  }

  /** Whether they size the heap or a part of it. */
  public boolean sizeHeap() {
    return HEAP.matcher(text).find();
  }

  Optional<Integer> cores() {
    return last(CORES).map(Integer::valueOf);
  }

  Optional<Long> directBytesMax() {
    return last(DIRECT).map(ByteSize::parse);
  }

  private Optional<String> last(Pattern option) {
    return option.matcher(text).results().map(found -> found.group(1)).reduce((_, later) -> later);
  }
}
