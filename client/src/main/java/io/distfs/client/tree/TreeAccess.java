package io.distfs.client.tree;

import io.distfs.client.meta.MetadataClient;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.key.Scope;
import io.distfs.shared.message.Answer;
import io.distfs.shared.message.Mutation;
import io.distfs.shared.message.Outcome;
import io.distfs.shared.message.Query;
import io.distfs.shared.message.Result;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The requests that the tree operations send. Refusals are thrown as FsException. */
public interface TreeAccess {
  /** Sends a query. */
  Answer query(Query query);

  /** Sends mutations in order, without waiting in between, and returns their outcomes. */
  List<Outcome> send(List<Mutation> mutations);

  /** Null unless the key is scoped. */
  default @Nullable Scope scope() {
    return null;
  }

  /** The feature level, or a lower one. */
  int level();

  /** Sends one mutation that has to succeed. */
  default Result mutate(Mutation mutation) {
    Outcome outcome = send(List.of(mutation)).getFirst();
    if (outcome.errno() != Errno.OK) {
      throw new FsException(outcome.errno(), reason(outcome.errno()));
    }
    return outcome.result();
  }

  /** As {@link #mutate}, for an inode that may have been removed and freed since. */
  default void mutateIfThere(Mutation mutation) {
    Errno errno = send(List.of(mutation)).getFirst().errno();
    if (errno != Errno.OK && errno != Errno.ESTALE) {
      throw new FsException(errno, reason(errno));
    }
  }

  /** What a refusal means during a clone or restore. */
  static String reason(Errno errno) {
    return switch (errno) {
      case EPERM -> "a file or directory is immutable or append-only; see chattr(1)";
      case ENOTEMPTY -> "a directory has snapshots, or entries that were not removed";
      case EEXIST, ENOENT, EISDIR, ENOTDIR ->
          "an entry is not as expected (" + errno + "); is the tree being changed?";
      case ESTALE -> "the snapshot or a directory was deleted meanwhile";
      case EDQUOT -> "a quota would be exceeded; see 'distfs quota list'";
      case EXDEV -> "it has too many entries or hard links to move to another quota";
      case EROFS -> "the target is in a snapshot";
      case ENOSPC -> "the servers have no space left for metadata";
      case E2BIG -> "the metadata holds as much data of small files as it can; use cp -a";
      default -> "refused with " + errno;
    };
  }

  /** Over the session of a client. */
  static TreeAccess of(MetadataClient metadata) {
    return new TreeAccess() {
      // Commands in flight, which share log entries.
      private static final int WINDOW = 64;

      @Override
      public @Nullable Scope scope() {
        return metadata.scope();
      }

      @Override
      public int level() {
        return metadata.level();
      }

      @Override
      public Answer query(Query query) {
        return metadata.query(query);
      }

      @Override
      public List<Outcome> send(List<Mutation> mutations) {
        List<Outcome> outcomes = new ArrayList<>();
        for (int from = 0; from < mutations.size(); from += WINDOW) {
          List<Mutation> window =
              mutations.subList(from, Math.min(mutations.size(), from + WINDOW));
          outcomes.addAll(metadata.mutateAll(window, "changing the tree"));
        }
        return outcomes;
      }
    };
  }
}
