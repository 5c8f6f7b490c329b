package io.distfs.shared.store;

import io.distfs.shared.fs.StorageClass;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.setting.Setting;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A subcommand of {@code distfs stores}. It runs as a job of the leader, which repeating the
 * request polls. Immutable.
 */
public sealed interface StoreRequest {
  /** With an ID that is random, and the same for all requests of one command. */
  record Numbered(long id, StoreRequest request) {}

  /** Repeating it with the same values succeeds. */
  record Add(Store store) implements StoreRequest {}

  /** An empty text or null keeps the value. */
  record Update(
      StorageClass.InStore store,
      String endpoint,
      String caPem,
      @Nullable StoreCredentials credentials,
      StoreOptions.Change options)
      implements StoreRequest {

    /** The store as it is to be. */
    public Store applyTo(Store old) {
      StoreAccess was = old.access();
      return new Store(
          store,
          new StoreAccess(
              endpoint.isEmpty() ? was.endpoint() : endpoint,
              Objects.requireNonNullElse(options.region(), was.region()),
              was.bucket(),
              was.virtualHost(),
              caPem.isEmpty() ? was.caPem() : caPem,
              credentials == null ? was.credentials() : credentials,
              options.applyTo(was.options())),
          old.prefix());
    }
  }

  /** Compares the store with the block table, and deletes what is unreferenced. */
  record Scrub(StorageClass.InStore store, boolean reads) implements StoreRequest {}

  /** Declares the clusters gone from which this one was recovered. */
  record Adopt(StorageClass.InStore store) implements StoreRequest {}

  /** Lets a cluster that is behind the store change it again. */
  record Resume(StorageClass.InStore store) implements StoreRequest {}

  /**
   * Changes settings that are {@linkplain Setting#isOfBackups of backups}, as {@code distfs set}
   * does.
   */
  record Schedule(InodeId directory, Map<Setting, Long> values) implements StoreRequest {}

  /** Refused while the store is in use. */
  record Remove(StorageClass.InStore store) implements StoreRequest {}

  /** The job's detail is {@link ClusterKey#text}. */
  record ShowKey() implements StoreRequest {}
}
