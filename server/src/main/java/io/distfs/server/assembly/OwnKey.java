package io.distfs.server.assembly;

import io.distfs.server.cluster.DataFolder;
import io.distfs.server.security.MachineName;
import io.distfs.shared.cluster.HostPort;
import io.distfs.shared.key.NodeKey;
import io.distfs.shared.message.AccessChange;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/** What a server says of its key, so that the cluster knows it. Stateless. */
final class OwnKey {
  private OwnKey() {}

  /**
   * Of the key in its folder; null if there is none, as only this machine reaches it.
   *
   * @param address where other machines do
   */
  static AccessChange.@Nullable AddServer of(DataFolder folder, HostPort address) {
    Path file = folder.layout().key();
    return Files.exists(file)
        ? new AccessChange.AddServer(
            NodeKey.load(file).id(), folder.self().id(), address, MachineName.own(address))
        : null;
  }
}
