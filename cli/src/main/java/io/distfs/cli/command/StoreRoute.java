package io.distfs.cli.command;

import picocli.CommandLine.Option;

/** The options that say how the objects in a bucket are addressed. */
final class StoreRoute {
  static final String AUTHORITIES = "PEM certificates to trust for https, instead of the system's.";

  @Option(
      names = "--prefix",
      paramLabel = "PREFIX",
      description = "Of all keys in the bucket (default: distfs).")
  private String prefix = "distfs";

  @Option(
      names = "--virtual-host",
      description = "Put the bucket into the host name instead of the path.")
  boolean virtualHost;

  @Option(
      names = "--ca-file",
      paramLabel = "FILE",
      converter = StoreArguments.PemFile.class,
      description = AUTHORITIES)
  String caPem = "";

  String prefix() {
    return prefix.replaceAll("^/|/$", "");
  }
}
