package io.distfs.server.security;

import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.id.ClusterId;
import io.distfs.shared.id.ServerId;
import io.distfs.shared.key.Endorsement;
import io.distfs.shared.key.KeyHolder;
import io.distfs.shared.key.KeyId;
import io.distfs.shared.key.NodeKey;
import io.distfs.shared.message.KeyedServer;
import io.distfs.shared.runtime.Scheduler;
import io.distfs.shared.wire.EndorsementCodec;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Signs the keys of other servers, and trusts a key that a known server has signed. Thread-safe.
 */
public record EndorsementService(
    KnownKeys keys, ClusterId cluster, NodeKey own, BooleanSupplier hasLeader) {
  private static final Logger LOG = LoggerFactory.getLogger(EndorsementService.class);
  private static final ReentrantLock ACCEPTING = Scheduler.current().newLock();

  /** {@code ENDORSE}. The statement is true whoever asks, and only the key's holder can use it. */
  public Endorsement endorse(ServerId server) {
    KeyId key =
        keys.servers().stream()
            .filter(known -> known.server().equals(server))
            .findFirst()
            .orElseThrow(() -> new FsException(Errno.ENOENT, "server " + server + " has no key"))
            .key();
    return Endorsement.of(new Endorsement.Claim(cluster, server, key), own);
  }

  /**
   * {@code PRESENT_KEY}. The key then counts like one that a peer has told of: never against the
   * state, which knows the keys and servers that were removed.
   *
   * @param key of the connection; null on loopback, where none is needed
   * @throws FsException EACCES if it is not trusted
   */
  public void accept(@Nullable KeyId key, EndorsementCodec.Presentation shown) {
    ACCEPTING.lock();
    try {
      if (key == null || keys.holder(key) != null) {
        return;
      }
      // A leader would send the key itself, and a known server's key is replaced only by the log.
      boolean isNeeded =
          !hasLeader.getAsBoolean()
              && keys.servers().stream().noneMatch(known -> known.server().equals(shown.server()));
      if (!isNeeded || !isEndorsed(new Endorsement.Claim(cluster, shown.server(), key), shown)) {
        throw new FsException(
            Errno.EACCES, "this key is not accepted for server " + shown.server());
      }
      List<KeyedServer> servers = new ArrayList<>(keys.servers());
      servers.add(new KeyedServer(shown.server(), shown.address(), key));
      keys.heard(servers);
      LOG.info(
          "server {} at {} has shown that it joined meanwhile", shown.server(), shown.address());
    } finally {
      ACCEPTING.unlock();
    }
  }

  /** Verifies one signature at most, since anybody may send this. */
  private boolean isEndorsed(Endorsement.Claim claim, EndorsementCodec.Presentation shown) {
    return shown.endorsements().stream()
        .filter(each -> keys.holder(each.issuerId()) instanceof KeyHolder.Server)
        .findFirst()
        .filter(each -> each.proves(claim))
        .isPresent();
  }
}
