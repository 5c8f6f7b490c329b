package io.distfs.shared.message;

import io.distfs.shared.cluster.HostPort;
import io.distfs.shared.fs.Timestamp;
import io.distfs.shared.id.ServerId;
import io.distfs.shared.key.KeyHolder;
import io.distfs.shared.key.KeyId;
import org.jspecify.annotations.Nullable;

/**
 * A key the cluster knows. Immutable.
 *
 * @param number for people, never given again
 * @param holder null: it was a server's and is removed, so that it does not come back by itself
 * @param address where other machines reach the server; null unless it is a server's
 * @param machine name of the machine, as that said it
 * @param since when it came in
 * @param sponsor the server with which a mount's key leaves the cluster, or null; stored, not sent
 */
public record KnownKey(
    int number,
    KeyId key,
    @Nullable KeyHolder holder,
    @Nullable HostPort address,
    String machine,
    Timestamp since,
    @Nullable ServerId sponsor) {
  /** A key without a sponsor. */
  public KnownKey(
      int number,
      KeyId key,
      @Nullable KeyHolder holder,
      @Nullable HostPort address,
      String machine,
      Timestamp since) {
    this(number, key, holder, address, machine, since, null);
  }

  /** The same key with another sponsor. */
  public KnownKey sponsoredBy(@Nullable ServerId server) {
    return new KnownKey(number, key, holder, address, machine, since, server);
  }

  /** The key of a machine that mounts. */
  public static KnownKey ofMount(int number, KeyId key, String machine, Timestamp since) {
    return new KnownKey(number, key, new KeyHolder.Mount(), null, machine, since);
  }
}
