package io.distfs.shared.message;

import io.distfs.shared.key.KeyId;
import io.distfs.shared.key.Scope;
import io.distfs.shared.key.Token;
import org.jspecify.annotations.Nullable;

/**
 * What root asks of keys and tokens, over the admin socket of any server; the answer is an {@link
 * AdminAnswer}. Immutable.
 */
public sealed interface AdminRequest {
  /**
   * Makes a token. Answer {@link AdminAnswer.NewToken}.
   *
   * @param seconds how long it is good for
   * @param uses how many machines may come in by it, or {@link IssuedToken#ANY_NUMBER}
   */
  record MakeToken(Token.Role role, long seconds, int uses, @Nullable Scope scope)
      implements AdminRequest {
    /** Without a scope. */
    public MakeToken(Token.Role role, long seconds, int uses) {
      this(role, seconds, uses, null);
    }
  }

  /**
   * The scopes of the tokens or keys with greater numbers: {@link AdminAnswer.Scopes}. Apart from
   * their lists, which older commands must go on reading.
   */
  record ListScopes(boolean ofTokens, int after) implements AdminRequest {}

  /** Ends a token for good. {@link AdminAnswer.Done}. */
  record RevokeToken(int number) implements AdminRequest {}

  /** {@link AdminAnswer.Tokens}. */
  record ListTokens() implements AdminRequest {}

  /** Keys with greater numbers, in order: {@link AdminAnswer.Keys}, none behind the last. */
  record ListKeys(int after) implements AdminRequest {}

  /** Entries of the audit log with greater numbers, in order: {@link AdminAnswer.Audit}. */
  record ListAudit(long after) implements AdminRequest {}

  /** Takes a key's rights away. {@link AdminAnswer.Done}. */
  record RemoveKey(int number) implements AdminRequest {}

  /** Takes the key of this machine, which mounts, without a token. {@link AdminAnswer.Enrolled}. */
  record AddMount(KeyId key, String machine) implements AdminRequest {}

  /**
   * Lets a server in that is to run on this machine, too, without a token. {@link
   * AdminAnswer.Enrolled}, with its place.
   */
  record AddServer(KeyId key, String machine, ServerWish wish) implements AdminRequest {}

  /**
   * Changes what the cluster wants of its servers. {@link AdminAnswer.Done}.
   *
   * @param change none that lets a server in
   */
  record ChangeMembers(MemberChange change) implements AdminRequest {}
}
