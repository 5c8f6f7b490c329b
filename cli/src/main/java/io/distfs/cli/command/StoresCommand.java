package io.distfs.cli.command;

import io.distfs.cli.view.StoresView;
import io.distfs.client.admin.AdminClient;
import io.distfs.client.admin.MaintenanceClient;
import io.distfs.shared.cluster.HostPort;
import io.distfs.shared.error.FsException;
import io.distfs.shared.fs.StorageClass;
import io.distfs.shared.maintenance.JobProgress;
import io.distfs.shared.maintenance.Operation;
import io.distfs.shared.store.StorageUsage;
import io.distfs.shared.store.Store;
import io.distfs.shared.store.StoreAccess;
import io.distfs.shared.store.StoreCredentials;
import io.distfs.shared.store.StoreOptions;
import io.distfs.shared.store.StoreRequest;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code distfs stores} and its subcommands. */
@Command(
    name = "stores",
    mixinStandardHelpOptions = true,
    description = {
      "List the object stores with their state and size.",
      "Run the subcommands as root on the host of a server."
    },
    subcommands = {
      StoresCommand.Add.class,
      StoresCommand.Update.class,
      StoresCommand.Scrub.class,
      StoresCommand.Key.class,
      StoresCommand.Adopt.class,
      StoresCommand.Resume.class,
      StoresCommand.Remove.class
    })
final class StoresCommand implements Callable<Integer> {
  private static final String ENDPOINT = "Such as https://s3.eu-west-1.amazonaws.com.";
  private static final String CREDENTIALS =
      "With the lines 'access-key: ...' and 'secret-key: ...', or as the AWS tools save them; - for standard input.";
  @Mixin private ClusterOptions options = new ClusterOptions();

  @Override
  public Integer call() throws IOException, InterruptedException {
    try (AdminClient client = options.client()) {
      StoresView view = new StoresView(usage(client));
      options.print(view::json, view::text);
      return ExitCodes.OK;
    }
  }

  private static StorageUsage usage(AdminClient client) throws IOException, InterruptedException {
    return LeaderRetry.get(() -> new MaintenanceClient(client).status().storage());
  }

  private static Function<MaintenanceClient, JobProgress> poll(StoreRequest request) {
    var numbered = new StoreRequest.Numbered(ThreadLocalRandom.current().nextLong(), request);
    return client -> client.changeStore(numbered);
  }

  /** Waits for the end of a request, and returns its message. */
  private static String await(ClusterOptions options, StoreRequest request) throws IOException {
    return await(options, options.servers(), request);
  }

  static String await(ClusterOptions options, List<HostPort> servers, StoreRequest request)
      throws IOException {
    try (AdminClient client = options.client(servers)) {
      JobProgress end =
          MaintenanceOptions.watch(options, new MaintenanceClient(client), poll(request))
              .await(null);
      if (end.state() != JobProgress.State.DONE) {
        throw new IOException(end.detail());
      }
      return end.detail();
    }
  }

  /** What the subcommands for one store share. */
  abstract static class OfStore implements Callable<Integer> {
    @Mixin ClusterOptions options = new ClusterOptions();

    @Parameters(
        index = "0",
        paramLabel = "NAME",
        converter = StoreArguments.Name.class,
        description = "The store: up to 10 of a-z, 0-9 and -.")
    private StorageClass.@Nullable InStore store;

    StorageClass.InStore store() {
      return Objects.requireNonNull(store);
    }

    int send(StoreRequest request) throws IOException {
      String message = await(options, request);
      options.print(
          () -> new TreeMap<>(Map.of("name", store().name(), "detail", message)),
          () -> message + "\n");
      return ExitCodes.OK;
    }

    int sendIfValid(Store wanted, StoreRequest request) throws IOException {
      try {
        wanted.validate();
      } catch (FsException e) {
        options.tell("distfs: " + e.detail());
        return ExitCodes.USAGE;
      }
      return send(request);
    }
  }

  /** Those that set how a store is used. */
  abstract static class WithTraffic extends OfStore {
    @Mixin private StoreTraffic traffic = new StoreTraffic();

    @Option(
        names = "--limit-upload",
        paramLabel = "SIZE",
        converter = StoreArguments.Rate.class,
        description = "Bytes per second and server, such as 10MiB; off for no limit.")
    private @Nullable Long upload;

    @Option(
        names = "--storage-class",
        paramLabel = "CLASS",
        description =
            "The S3 storage class of large objects, such as STANDARD_IA; off for the bucket's.")
    private @Nullable String storageClass;

    StoreOptions.Change change(@Nullable String region) {
      return traffic.change(region, upload, storageClass);
    }
  }

  @Command(
      name = "add",
      mixinStandardHelpOptions = true,
      description = "Add an S3 bucket, after writing, reading, listing and deleting a test object.")
  static final class Add extends WithTraffic {
    @Option(names = "--endpoint", paramLabel = "URL", required = true, description = ENDPOINT)
    private String endpoint = "";

    @Option(
        names = "--region",
        paramLabel = "REGION",
        required = true,
        description = "The bucket's region.")
    private String region = "";

    @Option(
        names = "--bucket",
        paramLabel = "BUCKET",
        required = true,
        description = "An existing bucket.")
    private String bucket = "";

    @Option(
        names = "--credentials-file",
        paramLabel = "FILE",
        required = true,
        converter = StoreArguments.Credentials.class,
        description = CREDENTIALS)
    private @Nullable StoreCredentials credentials;

    @Mixin private StoreRoute route = new StoreRoute();

    @Option(
        names = "--read-only",
        description = "Only restore from it. The credentials need only get and list.")
    private boolean isReadOnly;

    @Override
    public Integer call() throws IOException {
      StoreOptions given = change(null).applyTo(StoreOptions.DEFAULT);
      var access =
          new StoreAccess(
              endpoint,
              region,
              bucket,
              route.virtualHost,
              route.caPem,
              Objects.requireNonNull(credentials),
              isReadOnly ? given.readOnly() : given);
      Store wanted = new Store(store(), access, route.prefix());
      return sendIfValid(wanted, new StoreRequest.Add(wanted));
    }
  }

  @Command(
      name = "update",
      mixinStandardHelpOptions = true,
      description = "Change how a store is reached, after the same test as for add.")
  static final class Update extends WithTraffic {
    /** Stands for the values that only the servers know, so that the new ones can be validated. */
    private static final StoreAccess VALID =
        new StoreAccess(
            "https://host", "region", "bucket", false, "", new StoreCredentials("key", "secret"));

    @Option(names = "--endpoint", paramLabel = "URL", description = ENDPOINT)
    private String endpoint = "";

    @Option(
        names = "--credentials-file",
        paramLabel = "FILE",
        converter = StoreArguments.Credentials.class,
        description = CREDENTIALS)
    private @Nullable StoreCredentials credentials;

    @Option(
        names = "--ca-file",
        paramLabel = "FILE",
        converter = StoreArguments.PemFile.class,
        description = StoreRoute.AUTHORITIES)
    private String caPem = "";

    @Option(names = "--region", paramLabel = "REGION", description = "The bucket's region.")
    private @Nullable String region;

    @Override
    public Integer call() throws IOException {
      var update = new StoreRequest.Update(store(), endpoint, caPem, credentials, change(region));
      return sendIfValid(update.applyTo(new Store(store(), VALID, "prefix")), update);
    }
  }

  @Command(
      name = "scrub",
      mixinStandardHelpOptions = true,
      description =
          "Find missing and damaged objects, also of backups, and delete unused ones now.")
  static final class Scrub extends OfStore {
    @Mixin private MaintenanceOptions maintenance = new MaintenanceOptions();

    @Option(
        names = "--read",
        description = "Download and authenticate every object, instead of comparing sizes.")
    private boolean reads;

    @Override
    public Integer call() throws IOException, InterruptedException {
      try (AdminClient client = options.client()) {
        if (usage(client).stores().stream().noneMatch(each -> each.name().equals(store().name()))) {
          throw new IOException(
              "there is no store " + store().name() + "; 'distfs stores' lists them");
        }
      }
      return maintenance.run(
          options,
          options.servers(),
          Operation.SCRUB,
          poll(new StoreRequest.Scrub(store(), reads)));
    }
  }

  @Command(
      name = "key",
      mixinStandardHelpOptions = true,
      description = "Print the key that encrypts all objects. Keep a copy outside the cluster.")
  static final class Key implements Callable<Integer> {
    @Mixin private ClusterOptions options = new ClusterOptions();

    @Override
    public Integer call() throws IOException {
      String key = await(options, new StoreRequest.ShowKey());
      options.print(() -> Map.of("key", key), () -> key + "\n");
      return ExitCodes.OK;
    }
  }

  @Command(
      name = "adopt",
      mixinStandardHelpOptions = true,
      description =
          "After 'distfs-server recover': declare the former cluster gone, so that its unused objects are deleted.")
  static final class Adopt extends OfStore {
    @Override
    public Integer call() throws IOException {
      return send(new StoreRequest.Adopt(store()));
    }
  }

  @Command(
      name = "resume",
      mixinStandardHelpOptions = true,
      description =
          "After CLUSTER_BEHIND_STORE: give up the newer metadata, and let this cluster write and delete in the store again.")
  static final class Resume extends OfStore {
    @Override
    public Integer call() throws IOException {
      return send(new StoreRequest.Resume(store()));
    }
  }

  @Command(
      name = "remove",
      mixinStandardHelpOptions = true,
      description =
          "Remove a store that no directory or block uses. Its backups stay in the bucket.")
  static final class Remove extends OfStore {
    @Override
    public Integer call() throws IOException {
      return send(new StoreRequest.Remove(store()));
    }
  }
}
