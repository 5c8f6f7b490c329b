package io.distfs.benchmark.cluster;

import io.distfs.shared.proc.ProcessFiles;
import java.io.IOException;
import java.util.OptionalDouble;

/** Reads a server's metrics and memory use. Stateless. */
public final class ServerReadings {
  private ServerReadings() {}

  /** The value of a series in a scrape, named without the prefix {@code distfs_}. */
  public static OptionalDouble metric(String scrape, String series) {
    String prefix = "distfs_" + series + " ";
    return scrape
        .lines()
        .filter(line -> line.startsWith(prefix))
        .mapToDouble(line -> Double.parseDouble(line.substring(prefix.length())))
        .findAny();
  }

  /** Without the mapped block files, which are page cache. */
  public static long residentBytes(ProcessHandle process) throws IOException {
    return ProcessFiles.of(process.pid()).status().anonymousBytes();
  }
}
