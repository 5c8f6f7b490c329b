package io.distfs.server.rebuild;

import io.distfs.server.damage.MetadataDamage;
import io.distfs.shared.cluster.HostPort;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.runtime.Ordered;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** What one run of a server has found wrong with its metadata. Thread-safe. */
public final class DamageWatch {
  private static final Logger LOG = LoggerFactory.getLogger(DamageWatch.class);

  private final CompletableFuture<MetadataDamage> first = new CompletableFuture<>();
  private final AtomicLong errors;
  private volatile @Nullable Set<HostPort> peers;

  /**
   * @param errorsBefore found by earlier runs in this process
   */
  public DamageWatch(long errorsBefore) {
    errors = new AtomicLong(errorsBefore);
  }

  /**
   * Notes damage that needs a peer's copy.
   *
   * @return the error for the caller that met it: one to retry, if another server can take over
   */
  public FsException found(MetadataDamage damage) {
    Set<HostPort> others = peers;
    boolean isAlone = others == null || others.isEmpty();
    if (first.complete(damage)) {
      errors.incrementAndGet();
      LOG.error(
          "this server's metadata is damaged: {}; {}",
          damage.finding(),
          isAlone ? MetadataRebuild.ALONE : "rebuilding it from another server");
    }
    return damage.asError(isAlone ? Errno.EIO : Errno.EAGAIN);
  }

  /** Counts damage that was repaired locally. */
  void countError() {
    errors.incrementAndGet();
  }

  /** The first damage that was {@link #found}, or null. */
  public @Nullable MetadataDamage damage() {
    return first.isDone() ? first.join() : null;
  }

  /** Completes with {@link #damage}. */
  public CompletionStage<MetadataDamage> whenFound() {
    return first;
  }

  /** How often damage was found since the process started. */
  public long errors() {
    return errors.get();
  }

  /** Keeps the addresses of the other servers, which a damaged state may no longer yield. */
  public void setPeers(Set<HostPort> others) {
    peers = Ordered.copyOf(others);
  }

  /** Null if the state could not be read at all. */
  public @Nullable Set<HostPort> peers() {
    return peers;
  }
}
