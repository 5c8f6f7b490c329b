package io.distfs.server.raft;

import com.alipay.sofa.jraft.option.NodeOptions;
import com.alipay.sofa.jraft.storage.SnapshotStorage;
import com.alipay.sofa.jraft.storage.snapshot.SnapshotReader;
import com.alipay.sofa.jraft.storage.snapshot.local.LocalSnapshotStorage;
import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.distfs.server.damage.MetadataDamage;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.id.ServerId;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * This server's newest snapshot as others copy it: verifies it first, and keeps it while a server
 * that rebuilds its metadata downloads it. Thread-safe.
 */
final class OwnSnapshots implements MemberSnapshots, AutoCloseable {
  /** The attempts of one download, and several downloads at once, share a verification. */
  private static final long VERIFIED_NANOS = TimeUnit.MINUTES.toNanos(1);

  private static final long OFFER_IDLE_NANOS = TimeUnit.MINUTES.toNanos(1);

  private final ReplicatedState state;
  private final SnapshotFiles files;
  private final Map<ServerId, SnapshotReader> offers = new ConcurrentHashMap<>();
  private volatile @Nullable SnapshotStorage storage;
  private volatile @Nullable Damaged damaged;
  private volatile long requestedNanos;
  private volatile boolean closed;

  @GuardedBy("this")
  private CompletableFuture<Void> verification = CompletableFuture.completedFuture(null);

  private volatile long verifiedIndex;
  private volatile long verifiedNanos;

  OwnSnapshots(ReplicatedState state, SnapshotFiles files) {
    this.state = state;
    this.files = files;
  }

  /** Makes the storage, once, when JRaft asks for it. */
  SnapshotStorage createStorage(NodeOptions options) {
    SnapshotStorage made =
        new CheckedSnapshotStorage(
            Path.of(options.getSnapshotUri()), options.getRaftOptions(), state);
    storage = made;
    return made;
  }

  @Override
  public long index() {
    return storage instanceof LocalSnapshotStorage local ? local.getLastSnapshotIndex() : 0;
  }

  @Override
  public @Nullable Damaged damaged() {
    Damaged last = damaged;
    return last != null && last.index() == index() ? last : null;
  }

  @Override
  public void verify(BooleanSupplier isCancelled) {
    long index = index();
    if (index == 0) {
      return;
    }
    try (SnapshotReader reader = open()) {
      Path folder = Path.of(reader.getPath());
      for (Map.Entry<String, String> file : SnapshotListing.read(folder).sums().entrySet()) {
        if (isCancelled.getAsBoolean()) {
          throw new FsException(Errno.EINTR, "the verification of the snapshot was cancelled");
        }
        SnapshotListing.verify(folder.resolve(file.getKey()), file.getValue());
      }
      state.verifySnapshot(folder.resolve(StateAdapter.STATE_FOLDER), isCancelled);
      damaged = null;
      verifiedNanos = System.nanoTime();
      verifiedIndex = index;
    } catch (FsException e) {
      MetadataDamage damage = MetadataDamage.in(e);
      if (damage == null) {
        throw e;
      }
      files.forgetSums();
      verifiedIndex = 0;
      damaged = new Damaged(index, damage);
    } catch (IOException e) {
      throw new FsException(Errno.EIO, "closing the snapshot of entry " + index + ": " + e, e);
    }
  }

  private SnapshotReader open() {
    SnapshotReader reader = Objects.requireNonNull(storage).open();
    if (reader == null) {
      throw MetadataDamage.corrupt("the snapshot of entry " + index() + " cannot be opened", null)
          .asError(Errno.EIO);
    }
    return reader;
  }

  /** Completes when a download may begin; exceptionally if the snapshot is damaged. */
  synchronized CompletableFuture<Void> verifyForSending() {
    boolean isFresh =
        verifiedIndex == index() && System.nanoTime() - verifiedNanos < VERIFIED_NANOS;
    if (verification.isDone()) {
      verification =
          isFresh
              ? CompletableFuture.completedFuture(null)
              : CompletableFuture.runAsync(
                  this::requireIntact,
                  Thread.ofPlatform().daemon().name("distfs-snapshot-verify")::start);
    }
    return verification;
  }

  private void requireIntact() {
    verify(() -> closed);
    Damaged found = damaged();
    if (found != null) {
      throw found.damage().asError(Errno.EIO);
    }
  }

  /** A download is in progress. */
  void requested() {
    requestedNanos = System.nanoTime();
  }

  @Override
  public long offer(ServerId to) {
    requested();
    SnapshotReader reader = open();
    withdraw(offers.put(to, reader));
    String uri = reader.generateURIForCopy();
    if (uri == null) {
      throw new FsException(Errno.EIO, "the snapshot " + reader.getPath() + " cannot be offered");
    }
    return Long.parseLong(uri.substring(uri.lastIndexOf('/') + 1));
  }

  @Override
  public void expireOffers() {
    if (System.nanoTime() - requestedNanos > OFFER_IDLE_NANOS && !isVerifying()) {
      withdrawAll();
    }
  }

  private synchronized boolean isVerifying() {
    return !verification.isDone();
  }

  private void withdrawAll() {
    offers.keySet().forEach(server -> withdraw(offers.remove(server)));
  }

  private static void withdraw(@Nullable SnapshotReader reader) {
    if (reader != null) {
      reader.shutdown();
    }
  }

  @Override
  public void close() {
    closed = true;
    withdrawAll();
  }
}
