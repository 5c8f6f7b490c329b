package io.distfs.server.metadata;

import io.distfs.shared.error.Errno;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.id.SessionId;
import io.distfs.shared.transport.Responder;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/**
 * Questions about directories that are held back until another session has changed them, one for
 * each directory. They are asked ahead, so nobody waits for an answer, and one that is refused is
 * asked again when it is needed. Thread-safe; never blocks.
 */
final class NextChangeLine {
  /** About the greatest number of questions held back. */
  private static final int HELD_MAX = 1024;

  /** Who changes a directory less often gains nothing that it would notice. */
  private static final long HELD_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(250);

  private final Map<InodeId, Question> held = new ConcurrentHashMap<>();

  /**
   * What was asked.
   *
   * @param answer has it answered, on another thread
   */
  record Question(SessionId by, Responder responder, Runnable answer, long sinceNanos) {}

  /** Holds a question back, in the place of one that was there. */
  void hold(InodeId directory, Question question) {
    Question out = held.size() < HELD_MAX ? held.put(directory, question) : question;
    if (out != null) {
      refuse(out);
    }
  }

  /** A change has landed, and the lease table knows of it. */
  void changed(SessionId by, List<InodeId> inodes) {
    for (InodeId inode : inodes) {
      Question question = held.remove(inode);
      if (question != null && question.by().equals(by)) {
        refuse(question);
      } else if (question != null) {
        question.answer().run();
      }
    }
  }

  /** Refuses those that have waited for long; so it ends too when this server leads no more. */
  void tick(long nowNanos) {
    held.forEach(
        (directory, question) -> {
          if (nowNanos - question.sinceNanos() > HELD_NANOS_MAX
              && held.remove(directory, question)) {
            refuse(question);
          }
        });
  }

  private static void refuse(Question question) {
    question.responder().fail(Errno.ENODATA, "no other session has changed the directory next");
  }
}
