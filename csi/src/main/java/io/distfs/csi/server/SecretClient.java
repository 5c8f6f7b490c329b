package io.distfs.csi.server;

import java.io.IOException;

/** Reads and updates one Secret of the pod's namespace. Thread-safe; blocks. */
public final class SecretClient {
  private final ApiObject secret;

  /** Throws outside a pod. */
  public SecretClient(String name) throws IOException {
    secret = ApiObject.secret(name);
  }

  ClusterSecret read() throws IOException {
    return new ClusterSecret(secret.get());
  }

  /** Fails if the Secret has changed since it was read. */
  void write(ClusterSecret changed) throws IOException {
    secret.put(changed.json());
  }
}
