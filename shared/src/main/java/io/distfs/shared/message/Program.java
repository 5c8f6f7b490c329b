package io.distfs.shared.message;

import io.distfs.shared.Supported;

/**
 * Which program a server runs.
 *
 * @param levelHighest the highest level of the log's rules it knows; it knows all below, too
 * @param version for people
 */
@Supported
public record Program(int levelHighest, String version) {
  /** A program from before there were levels. */
  public static final Program FIRST = new Program(-1, "");

  /** Whether it can apply a log of this level. */
  public boolean knows(int level) {
    return level <= levelHighest;
  }
}
