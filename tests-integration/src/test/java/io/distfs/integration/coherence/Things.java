package io.distfs.integration.coherence;

import java.util.List;
import java.util.random.RandomGenerator;

/** The few things in a folder that all change and look at. */
final class Things {
  /** Names that come and go. */
  static final List<String> NAMES = List.of("a", "b", "c");

  /** Names of folders that do. */
  static final List<String> FOLDERS = List.of("x", "y");

  /** Files that stay, and change. */
  static final List<String> FILES = List.of("f", "g");

  /** A file that is rewritten whole, too large for inline data. Its text is at its end. */
  static final String LARGE = "large";

  static final int LARGE_TEXT_OFFSET = 128 << 10;

  /** Directories with files that are read in one walk and never held open, so mounts prefetch. */
  static final List<String> BRANCHES = List.of("t0/", "t1/", "t2/");

  /** The files in each of them. */
  static final List<String> LEAVES = List.of("p", "q", "r");

  /** An entry in each of them that is replaced. */
  static final String MARKER = "marker";

  /** A symbolic link that is replaced. */
  static final String LINK = "l";

  /** Bytes of a file's text, which lies at its begin; no file gets shorter. */
  static final int TEXT_BYTES = 12;

  private Things() {}

  static String any(List<String> names, RandomGenerator random) {
    return names.get(random.nextInt(names.size()));
  }

  static String mode(String file) {
    return "mode of " + file;
  }

  static String size(String file) {
    return "size of " + file;
  }

  static String text(String file) {
    return "text of " + file;
  }

  static String inode(long ino) {
    return "inode " + ino;
  }
}
