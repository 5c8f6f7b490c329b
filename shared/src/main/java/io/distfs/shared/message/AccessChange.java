package io.distfs.shared.message;

import io.distfs.shared.cluster.HostPort;
import io.distfs.shared.fs.ByteString;
import io.distfs.shared.id.ServerId;
import io.distfs.shared.key.KeyId;
import io.distfs.shared.key.Scope;
import io.distfs.shared.key.Token;

/** A change of whose keys count, and of the tokens that let new ones in. Immutable. */
public sealed interface AccessChange {
  /** Greatest number of bytes of a machine's name. */
  int MACHINE_BYTES_MAX = 255;

  /**
   * Makes a token. Outcome {@link Result.Granted}: its number; ENOSPC if there are as many as there
   * may be, and none of them is over.
   *
   * @param secretSha256 what is kept of its secret
   * @param seconds how long it is good for
   * @param uses how many keys may come in by it, or {@link IssuedToken#ANY_NUMBER}
   */
  record MakeToken(ByteString secretSha256, Token.Role role, long seconds, int uses)
      implements AccessChange {}

  /**
   * As {@link MakeToken}, for keys with a scope. ESTALE if its root is removed, ENOTDIR, EROFS in a
   * snapshot, EPERM in the trash, EBUSY until {@link Mutation.IndexLinks} is done.
   *
   * @param ticketSecret random bytes; those of the first such token sign all tickets
   */
  record MakeScopedToken(MakeToken token, Scope scope, ByteString ticketSecret)
      implements AccessChange {
    /** Length of the secret. */
    public static final int SECRET_BYTES = 32;
  }

  /** Ends a token for good. None; ENOENT. */
  record RevokeToken(int number) implements AccessChange {}

  /**
   * Takes the key of a machine that has shown a token. Outcome {@link Result.Granted}: the key's
   * number; the same for a key that is there already, which costs no use. ENOENT: no such token;
   * EACCES: another secret; ETIMEDOUT: it has ended; EPERM: it is used up; ENOSPC: as many keys as
   * there may be; EEXIST: it is a server's key.
   *
   * @param machine its name, for people
   */
  record Enroll(int token, ByteString secretSha256, KeyId key, String machine)
      implements AccessChange {}

  /**
   * Takes the key that a server says it has, in place of the one it had before. Outcome {@link
   * Result.Granted}: its number. EEXIST: it is another's, or was removed; EINVAL: no such server;
   * ENOSPC.
   *
   * @param address where other machines reach the server
   */
  record AddServer(KeyId key, ServerId server, HostPort address, String machine)
      implements AccessChange {}

  /**
   * Takes the key of a machine that mounts, and needs no token. Outcome {@link Result.Granted}: its
   * number. EEXIST: it is a server's; ENOSPC.
   */
  record AddMount(KeyId key, String machine) implements AccessChange {}

  /**
   * As {@link AddMount}, for as long as a server of that machine is in the cluster. A key that is
   * registered already stays as it is. EINVAL: no such server.
   */
  record SponsorMount(KeyId key, String machine, ServerId sponsor) implements AccessChange {}

  /** Takes a key's rights away. None; ENOENT. */
  record RemoveKey(KeyId key) implements AccessChange {}
}
