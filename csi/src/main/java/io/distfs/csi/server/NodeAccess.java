package io.distfs.csi.server;

import io.distfs.client.admin.AccessClient;
import io.distfs.shared.error.FsException;
import io.distfs.shared.fs.FileName;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.key.Scope;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * The Secret of the nodes' mounts. It is apart from the cluster's, because a kubelet can read all
 * of every Secret that one of its pods uses.
 *
 * @param root the directory of the volumes, as a normalized path from the filesystem's root
 */
public record NodeAccess(SecretClient secrets, Path root) {
  /**
   * Whether the nodes get a key of their own. Only a new filesystem sets it: a mount cannot change
   * its key.
   */
  private static final String SCOPED = "scoped";

  /** The path that the key is scoped to. A mount pod starts only if that is its own. */
  private static final String SCOPE = "scope";

  /** Before a filesystem is created. */
  void requestScope() throws IOException {
    ClusterSecret secret = secrets.read();
    secret.put(SCOPED, "true");
    if (secret.isChanged()) {
      secrets.write(secret);
    }
  }

  /** Fails until the controller has created the root. */
  void update(ClusterSecret cluster, AccessClient access, PendingKey key) throws IOException {
    ClusterSecret secret = secrets.read();

    if (!secret.has(SCOPED)) {
      secret.copy(ClusterSecret.CLIENT_KEY, cluster);
      secret.put(SCOPE, "");
    } else if (!secret.has(ClusterSecret.CLIENT_KEY)
        || !secret.text(SCOPE).equals(root.toString())) {
      secret.put(ClusterSecret.CLIENT_KEY, key.enrolled(Scope.of(find(access))));
      secret.put(SCOPE, root.toString());
    }
    secret.copy(ClusterSecret.SERVERS, cluster);
    secret.copy(ClusterSecret.SERVER_KEYS, cluster);
    if (secret.isChanged()) {
      secrets.write(secret);
    }
    key.published();
  }

  private InodeId find(AccessClient access) {
    List<FileName> names = new ArrayList<>();
    root.forEach(name -> names.add(FileName.of(name.toString())));
    try {
      return access.directory(names);
    } catch (FsException e) {
      throw new FsException(
          e.errno(),
          "the nodes' key waits for the controller to create " + root + ": " + e.detail(),
          e);
    }
  }
}
