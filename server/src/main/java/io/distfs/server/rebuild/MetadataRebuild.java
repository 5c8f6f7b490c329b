package io.distfs.server.rebuild;

import io.distfs.server.cluster.DataFolder;
import io.distfs.server.cluster.FolderLayout;
import io.distfs.server.damage.MetadataDamage;
import io.distfs.server.disk.RollbackGuard;
import io.distfs.server.raft.RemoteSnapshot;
import io.distfs.server.security.PeerClient;
import io.distfs.shared.cluster.HostPort;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.error.Reasons;
import io.distfs.shared.id.ServerId;
import io.distfs.shared.transport.Identity;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One replacement of a data directory's metadata with a peer's. The old metadata stays until the
 * new one is on the disk and verified. For one thread, except {@link #close}, which cancels it.
 */
public final class MetadataRebuild implements AutoCloseable {
  /** The remedy where {@link #peers} is empty. */
  public static final String ALONE =
      "no other server has a copy: see 'Damaged metadata' in docs/operations/recovery.md";

  private static final Logger LOG = LoggerFactory.getLogger(MetadataRebuild.class);

  /** A peer that needs longer for its snapshot has it ready for the next attempt. */
  private static final Duration OFFER_LIMIT = Duration.ofMinutes(1);

  private static final String NEEDS_QUORUM =
      "this server has lost part of its log, so the others need a quorum without it";

  private static final long NONE = -1;

  private final FolderLayout layout;
  private final ServerId self;
  private final Set<HostPort> peers;
  private final List<Path> disks;
  private final PeerClient client;
  private final MetadataInstaller reseeding;
  private volatile boolean closed;

  /** The last entry of the complete download. */
  private long downloaded = NONE;

  /**
   * @param disks the value of {@code disks}
   * @param peers where to ask; see {@link #peers}
   */
  public MetadataRebuild(
      Path data,
      List<Path> disks,
      Set<HostPort> peers,
      PeerClient.Dialer dialer,
      MetadataInstaller installer) {
    this.disks = disks;
    Identity identity = DataFolder.identity(data);
    this.layout = new FolderLayout(data);
    this.self = Objects.requireNonNull(identity.server());
    this.peers = peers;
    this.client = new PeerClient(layout, identity.cluster(), dialer);
    this.reseeding = installer;
  }

  /** The other servers as the state knew them, or else as the data directory records them. */
  public static Set<HostPort> peers(Path data, DamageWatch watch) {
    Set<HostPort> known = watch.peers();
    return known != null
        ? known
        : Donors.recordedIn(
            new FolderLayout(data), Objects.requireNonNull(DataFolder.identity(data).server()));
  }

  /**
   * Downloads a peer's metadata while the server still runs, which shortens its outage to a
   * restart.
   *
   * @param canRestart whether it could start again, with these servers responding
   * @param onOffer runs when an intact peer is known, before the download
   * @throws FsException if no peer has delivered
   */
  public void prepare(Predicate<Set<ServerId>> canRestart, Runnable onOffer) {
    List<Donors.Donor> donors = new ArrayList<>(Donors.find(client, peers));
    donors.removeIf(donor -> donor.id().equals(self));
    if (!canRestart.test(donors.stream().map(Donors.Donor::id).collect(Collectors.toSet()))) {
      throw new FsException(Errno.EAGAIN, NEEDS_QUORUM);
    }
    download(donors, false, onOffer);
  }

  /** Whether the stopped server may take part again without a rebuild: it has forgotten nothing. */
  public boolean hasIntactLog(MetadataDamage damage) {
    return oldestUsable(damage).isPresent();
  }

  private OptionalLong oldestUsable(MetadataDamage damage) {
    return damage.isOutdated() ? OptionalLong.empty() : reseeding.oldestUsable();
  }

  /**
   * Replaces the metadata of the stopped server.
   *
   * @throws FsException ESTALE if the server is retired; others if it is worth another attempt
   */
  public void complete(MetadataDamage damage) {
    try (DataFolder folder = DataFolder.open(layout.root(), DataFolder.Purpose.REBUILD)) {
      OptionalLong oldest = oldestUsable(damage);
      if (oldest.isEmpty() || downloaded < oldest.getAsLong()) {
        download(donorsWhileStopped(), oldest.isEmpty(), () -> {});
      }
      long index = downloaded;
      if (index < oldest.orElse(0)) {
        throw new FsException(Errno.EAGAIN, "the peer's metadata is older than this server's");
      }
      downloaded = NONE;
      reseeding.install(folder.map().cluster(), self, oldest.isPresent());
      if (oldest.isEmpty()) { // the metadata is newer than every disk, whatever runs.json lacks
        new RollbackGuard(layout, folder.self().uuid(), disks).accept(layout);
        folder.rebuilt();
      }
      LOG.warn(
          "the metadata is rebuilt as of log entry {}; this server keeps its ID and blocks", index);
    } catch (IOException e) {
      throw new FsException(Errno.EIO, "installing the metadata: " + Reasons.of(e), e);
    }
  }

  private List<Donors.Donor> donorsWhileStopped() {
    List<Donors.Donor> donors = Donors.find(client, peers);
    for (Donors.Donor donor : donors) {
      if (donor.id().equals(self)) {
        throw retired(
            "server %s runs at %s already, so this is a copy".formatted(self, donor.address()));
      }
    }
    return donors;
  }

  private void download(List<Donors.Donor> donors, boolean needsCommit, Runnable onOffer) {
    downloaded = NONE;
    List<String> refusals = new ArrayList<>();
    for (Donors.Donor donor : donors) {
      try {
        if (donor.isLeader() || !needsCommit) {
          RemoteSnapshot snapshot = request(donor, needsCommit);
          onOffer.run();
          LOG.info("downloading the metadata of server {}", donor.id());
          downloaded = reseeding.download(snapshot);
          return;
        }
      } catch (IOException | FsException e) {
        if (e instanceof FsException known && known.errno() == Errno.ESTALE) {
          throw retired(known.detail());
        }
        refusals.add("server " + donor.id() + ": " + Reasons.of(e));
      }
    }
    if (refusals.isEmpty()) {
      refusals.add(needsCommit ? NEEDS_QUORUM : "no other server responds");
    }
    throw new FsException(Errno.EAGAIN, String.join("; ", refusals));
  }

  private RemoteSnapshot request(Donors.Donor donor, boolean needsCommit) {
    OfferRequest request = new OfferRequest(self, needsCommit);
    long reader = client.rpc().ask(donor.address(), OfferRequest.RPC, request, OFFER_LIMIT);
    return new RemoteSnapshot(client.rpc(), donor.address(), reader, () -> closed);
  }

  private static FsException retired(String reason) {
    return new FsException(
        Errno.ESTALE,
        reason
            + ": move the data directory's contents away, and run 'distfs-server join' to rejoin");
  }

  @Override
  public void close() {
    closed = true;
    client.close();
  }
}
