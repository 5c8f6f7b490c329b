package io.distfs.server.security;

import io.distfs.shared.cluster.HostPort;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.error.Reasons;
import io.distfs.shared.fs.ByteString;
import io.distfs.shared.json.JsonFile;
import io.distfs.shared.key.Endorsement;
import io.distfs.shared.key.KeyId;
import io.distfs.shared.message.KeyedServer;
import io.distfs.shared.transport.ClusterRpcs;
import io.distfs.shared.transport.Lane;
import io.distfs.shared.wire.EndorsementCodec;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Collects the other servers' signatures of this server's key, and presents them while there is no
 * leader. A server that was off when this one joined can then trust it although every server that
 * knows both is down. For one thread.
 */
public final class OwnEndorsements implements Runnable {
  /** How often to run it. */
  public static final Duration PERIOD = Duration.ofMillis(500);

  private static final Logger LOG = LoggerFactory.getLogger(OwnEndorsements.class);
  private static final Duration REQUEST_LIMIT = Duration.ofSeconds(3);

  /** Longer than an ordinary election, which needs none of this. */
  private static final int ROUNDS_PER_PRESENTATION = 6;

  private final AccessParts parts;
  private final Endorsement.Claim claim;
  private final Path file;
  private final Map<KeyId, Endorsement> byIssuer = new LinkedHashMap<>();
  private final Map<KeyId, CompletableFuture<Endorsement>> requests = new HashMap<>();
  private int roundsWithoutLeader;

  /** An endorsement as the file has it, in Base64. */
  record Line(String issuer, String signature) {}

  /** The file. */
  record Content(List<Line> endorsements) {}

  /** With those of the file that still apply: the key or the cluster may have changed. */
  public OwnEndorsements(AccessParts parts, Endorsement.Claim claim, Path file) {
    this.parts = parts;
    this.claim = claim;
    this.file = file;
    load().stream()
        .filter(endorsement -> endorsement.proves(claim))
        .forEach(endorsement -> byIssuer.put(endorsement.issuerId(), endorsement));
  }

  private List<Endorsement> load() {
    try {
      return !Files.exists(file)
          ? List.of()
          : JsonFile.read(file, Content.class).endorsements().stream()
              .map(line -> new Endorsement(decode(line.issuer()), decode(line.signature())))
              .toList();
    } catch (FsException | IllegalArgumentException e) {
      LOG.warn("{} is damaged, and will be written again: {}", file, Reasons.of(e));
      return List.of();
    }
  }

  @Override
  public void run() {
    if (parts.raft().leader() != null) {
      roundsWithoutLeader = 0;
      collect();
    } else if (++roundsWithoutLeader % ROUNDS_PER_PRESENTATION == 0 && !byIssuer.isEmpty()) {
      present();
    }
  }

  /** The first ones matter: a server that does not know this one has left before it joined. */
  private void collect() {

    int before = byIssuer.size();
    for (KeyedServer peer : parts.keys().servers()) {
      HostPort address = parts.whereabouts().address(peer.server());
      CompletableFuture<Endorsement> request = requests.get(peer.key());
      if (peer.server().equals(claim.server())
          || address == null
          || byIssuer.containsKey(peer.key())
          || byIssuer.size() == EndorsementCodec.ENDORSEMENTS_MAX
          || (request != null && !request.isDone())) {
        continue;
      }
      if (request != null
          && request.state() == Future.State.SUCCESS
          && request.resultNow().proves(claim)) {
        byIssuer.put(request.resultNow().issuerId(), request.resultNow());
        requests.remove(peer.key());
      } else { // a peer that is down, or has not applied the join yet, is asked again
        requests.put(
            peer.key(),
            parts.rpc().question(address, ClusterRpcs.ENDORSE, claim.server(), REQUEST_LIMIT));
      }
    }
    if (byIssuer.size() > before) {
      save();
    }
  }

  private void save() {
    List<Line> lines =
        byIssuer.values().stream()
            .map(each -> new Line(encode(each.issuer()), encode(each.signature())))
            .toList();
    try {
      JsonFile.write(file, new Content(lines));
    } catch (IOException e) {
      throw new FsException(Errno.EIO, "cannot write " + file + ": " + e, e);
    }
  }

  private void present() {
    List<KeyedServer> servers = parts.whereabouts().keyed();
    servers.stream()
        .filter(server -> server.server().equals(claim.server()))
        .map(
            own ->
                new EndorsementCodec.Presentation(
                    own.server(), own.address(), List.copyOf(byIssuer.values())))
        .forEach(own -> parts.whereabouts().others().forEach(peer -> present(own, peer)));
  }

  /** Not on the control lane: the peer closes that at each request that it refuses. */
  private void present(EndorsementCodec.Presentation own, HostPort peer) {
    var _ =
        parts
            .rpc()
            .call(peer, Lane.BULK, ClusterRpcs.PRESENT_KEY, own, REQUEST_LIMIT)
            .whenComplete(
                (_, error) -> {
                  if (error != null) {
                    LOG.debug("{} does not take this server's key: {}", peer, Reasons.of(error));
                  }
                });
  }

  private static String encode(ByteString bytes) {
    return Base64.getEncoder().encodeToString(bytes.toByteArray());
  }

  private static ByteString decode(String base64) {
    return ByteString.wrap(Base64.getDecoder().decode(base64));
  }
}
