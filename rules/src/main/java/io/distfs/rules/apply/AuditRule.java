package io.distfs.rules.apply;

import io.distfs.rules.query.AccessReader;
import io.distfs.rules.query.PathReader;
import io.distfs.rules.row.AuditRow;
import io.distfs.rules.row.AuditSubject;
import io.distfs.rules.row.AuditTable;
import io.distfs.rules.row.Inode;
import io.distfs.rules.row.Level;
import io.distfs.rules.row.SessionIdentity;
import io.distfs.shared.error.Errno;
import io.distfs.shared.fs.ByteString;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.id.SessionId;
import io.distfs.shared.message.AuditEntry;
import io.distfs.shared.message.KnownKey;
import io.distfs.shared.message.Outcome;
import io.distfs.shared.message.Result;

/**
 * Appends to the audit log, in the same atomic write as the command: no action lacks its row.
 * Stateless.
 */
final class AuditRule {
  private AuditRule() {}

  /** After the command has been committed or undone. */
  static void append(Transition transition, SessionId by, AuditSubject subject, Outcome outcome) {
    // By the stored level, so that the command which enables the log is its first row.
    if (transition.records().level() < Level.SCALE) {
      return;
    }
    if (outcome.errno() == Errno.EAGAIN) {
      return; // not decided: the sender tries again
    }
    AuditRow row =
        new AuditRow(
            new AuditTable(transition.transaction()).newest() + 1,
            transition.now().seconds(),
            sender(transition, by),
            subject,
            path(transition, subject.directory()),
            outcome.errno(),
            outcome.result() instanceof Result.Granted granted ? granted.first() : 0);
    AuditTable.append(transition.transaction(), row);
    transition.audited().add(row);
  }

  private static AuditRow.Sender sender(Transition transition, SessionId session) {
    SessionIdentity identity = transition.records().identity(session);
    if (identity == null || identity.key() == null) {
      return AuditRow.Sender.NO_KEY;
    }
    KnownKey key = new AccessReader(transition.transaction()).key(identity.key());
    return key == null
        ? AuditRow.Sender.REMOVED_KEY
        : new AuditRow.Sender(key.number(), ByteString.of(key.machine()));
  }

  /** Only of a directory: finding a file's name may take a search of a million entries. */
  private static ByteString path(Transition transition, long directory) {
    Inode inode = directory == 0 ? null : transition.records().inode(new InodeId(directory));
    return inode == null || !inode.isDirectory()
        ? ByteString.EMPTY
        : PathReader.find(transition.records(), inode.id, AuditEntry.PATH_BYTES_MAX)
            .orElse(ByteString.EMPTY);
  }
}
