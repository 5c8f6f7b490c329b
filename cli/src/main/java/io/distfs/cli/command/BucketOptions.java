package io.distfs.cli.command;

import io.distfs.shared.fs.StorageClass;
import io.distfs.shared.store.Store;
import io.distfs.shared.store.StoreAccess;
import io.distfs.shared.store.StoreCredentials;
import io.distfs.shared.store.StoreOptions;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The options by which a backup command reads a bucket itself, in place of {@code --store}. */
final class BucketOptions {
  /** Messages name a store. */
  private static final StorageClass.InStore NAME = new StorageClass.InStore("bucket");

  @Option(
      names = "--endpoint",
      paramLabel = "URL",
      description =
          "Read this store without a cluster. Needs --region, --bucket, --credentials-file and --key-file.")
  private @Nullable String endpoint;

  @Option(names = "--region", paramLabel = "REGION", description = "The bucket's region.")
  private @Nullable String region;

  @Option(names = "--bucket", paramLabel = "BUCKET", description = "The bucket.")
  private @Nullable String bucket;

  @Option(
      names = "--credentials-file",
      paramLabel = "FILE",
      converter = StoreArguments.Credentials.class,
      description = "As for 'distfs stores add'. They need only get and list.")
  private @Nullable StoreCredentials credentials;

  @Mixin private StoreRoute route = new StoreRoute();

  @Mixin private StoreTraffic traffic = new StoreTraffic();

  boolean isGiven() {
    return Stream.of(endpoint, region, bucket, credentials).anyMatch(Objects::nonNull);
  }

  /** Null unless all that it needs is given. */
  @Nullable Store store() {
    return endpoint == null || region == null || bucket == null || credentials == null
        ? null
        : new Store(
            NAME,
            new StoreAccess(
                endpoint,
                region,
                bucket,
                route.virtualHost,
                route.caPem,
                credentials,
                traffic.change(null, null, null).applyTo(StoreOptions.DEFAULT).readOnly()),
            route.prefix());
  }
}
