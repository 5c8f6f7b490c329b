package io.distfs.client.vfs;

import io.distfs.client.meta.MetadataClient;
import io.distfs.shared.fs.Credentials;
import io.distfs.shared.id.ClusterId;

/**
 * Internal: what a client's key makes of a caller. Immutable.
 *
 * @param credentials those that the caller acts with, under a key that maps users
 */
public record ClientIdentity(ClusterId cluster, boolean isReadOnly, Credentials credentials) {
  /** For a client that {@link DistfsClient} has connected. May wait for a commit. */
  public static ClientIdentity of(Vfs vfs, Credentials caller) {
    MetadataClient metadata = ((DistfsVfs) vfs).metadata();
    return new ClientIdentity(
        metadata.map().cluster(), metadata.isReadOnly(), metadata.mapped(caller));
  }
}
