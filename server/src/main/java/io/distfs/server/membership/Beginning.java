package io.distfs.server.membership;

import io.distfs.shared.message.Introduction;
import io.distfs.shared.message.Introduction.Log;
import io.distfs.shared.transport.Greeting;
import java.util.Collection;
import java.util.List;
import java.util.Optional;

/**
 * What a server without a log may do. Pure.
 *
 * <p>An empty folder that votes under a number others count on can make a majority that has
 * forgotten what was acknowledged. So a cluster begins only when no server has a log, and each has
 * heard so from all: one that has said "nothing anywhere" is counted on, and keeps that in its
 * folder.
 */
enum Beginning {
  /** Ask again: not all answer, or not all know yet. */
  WAIT,
  /** Nobody has a log: note that, and say so from now on. */
  AGREE,
  /** Vote, by the servers the cluster was formatted with. */
  VOTE,
  /** The cluster is old, and this folder takes the place of a lost one: it needs a new number. */
  REPLACE;

  /**
   * The next thing to do.
   *
   * @param agreed whether this server has said that nobody has a log
   * @param others what each other server has answered, if it has
   */
  static Beginning next(boolean agreed, Collection<Optional<Greeting>> others) {
    List<Introduction> known =
        others.stream().flatMap(answer -> answer.map(Greeting::introduction).stream()).toList();
    if (known.stream().anyMatch(one -> has(one, Log.BEGUN))) {
      return agreed ? VOTE : REPLACE;
    }
    if (known.size() < others.size()) {
      return WAIT;
    }
    if (!agreed) {
      return AGREE;
    }
    return known.stream().allMatch(one -> has(one, Log.NONE_ANYWHERE)) ? VOTE : WAIT;
  }

  private static boolean has(Introduction server, Log log) {
    return server.log() == log;
  }
}
