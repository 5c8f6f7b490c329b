package io.distfs.shared.libc;

import java.util.Arrays;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Compares a release of Linux, as {@code uname -r} prints it, with a version. */
public final class KernelRelease {
  private static final Pattern VERSION = Pattern.compile("(\\d{1,9})\\.(\\d{1,9})");

  private KernelRelease() {}

  /** False also for a release that does not begin with a version. */
  public static boolean isAtLeast(String release, int major, int minor) {
    Matcher numbers = VERSION.matcher(release);
    if (!numbers.lookingAt()) {
      return false;
    }
    int[] version = {Integer.parseInt(numbers.group(1)), Integer.parseInt(numbers.group(2))};
    return Arrays.compare(version, new int[] {major, minor}) >= 0;
  }
}
