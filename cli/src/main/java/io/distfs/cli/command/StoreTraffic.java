package io.distfs.cli.command;

import io.distfs.shared.store.StoreOptions;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options for the connections to a store that both readers and writers have. */
final class StoreTraffic {
  @Option(
      names = "--proxy",
      paramLabel = "URL",
      description = "Connect through http://HOST:PORT; off for none. The environment is not read.")
  private @Nullable String proxy;

  @Option(
      names = "--limit-download",
      paramLabel = "SIZE",
      converter = StoreArguments.Rate.class,
      description = "Bytes per second and machine, such as 10MiB; off for no limit.")
  private @Nullable Long download;

  /** With the values that only a writer has. */
  StoreOptions.Change change(
      @Nullable String region, @Nullable Long upload, @Nullable String storageClass) {
    return new StoreOptions.Change(
        region, emptyIfOff(proxy), upload, download, emptyIfOff(storageClass));
  }

  private static @Nullable String emptyIfOff(@Nullable String text) {
    return "off".equals(text) ? "" : text;
  }
}
