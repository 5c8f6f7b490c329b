package io.distfs.shared.message;

import io.distfs.shared.fs.Timestamp;
import io.distfs.shared.key.Token;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/** Answers to an {@link AdminRequest}. Immutable. */
public sealed interface AdminAnswer {
  /** Nothing to tell. */
  record Done() implements AdminAnswer {}

  /** The only time that the token is told. */
  record NewToken(Token token) implements AdminAnswer {}

  /**
   * All tokens, the oldest first.
   *
   * @param now by the cluster's clock, which decides when they end
   */
  record Tokens(Timestamp now, List<IssuedToken> tokens) implements AdminAnswer {
    /** As many as there can be. */
    public static final int COUNT_MAX = 1024;

    public Tokens {
      tokens = List.copyOf(tokens);
    }
  }

  /** Some keys, in order of their numbers. */
  record Keys(List<KnownKey> keys) implements AdminAnswer {
    /** What fits into a message, whatever the machines are called. */
    public static final int COUNT_MAX = 2048;

    public Keys {
      keys = List.copyOf(keys);
    }
  }

  /**
   * A page of the audit log.
   *
   * @param now by the cluster's clock
   * @param newest the number of the log's last entry
   * @param dropped how many entries it no longer keeps
   */
  record Audit(Timestamp now, long newest, long dropped, List<AuditEntry> entries)
      implements AdminAnswer {
    /** What fits into a message, whatever the paths and names are. */
    public static final int COUNT_MAX = 256;

    public Audit {
      entries = List.copyOf(entries);
    }
  }

  /** Some scopes, by the number of their key or token; none behind the last. */
  record Scopes(SortedMap<Integer, ScopeInfo> scopes) implements AdminAnswer {
    /** What fits into a message, whatever the paths are. */
    public static final int COUNT_MAX = 256;

    public Scopes {
      scopes = Collections.unmodifiableSortedMap(new TreeMap<>(scopes));
    }
  }

  /** The key has come in. */
  record Enrolled(EnrolReply reply) implements AdminAnswer {}
}
