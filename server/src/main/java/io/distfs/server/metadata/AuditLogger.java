package io.distfs.server.metadata;

import io.distfs.rules.audit.AuditReader;
import io.distfs.rules.row.AuditRow;
import io.distfs.shared.error.Errno;
import io.distfs.shared.inspect.Printable;
import io.distfs.shared.logging.ProgramLog;
import io.distfs.shared.message.AuditEntry;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Copies new rows of the audit log to the leader's own log, from where they can be sent off the
 * cluster. Thread-safe.
 */
public final class AuditLogger implements Leadership {
  private static final Logger LOG = LoggerFactory.getLogger(AuditLogger.class);

  private volatile boolean leads;

  private AuditLogger() {}

  /** Logs the rows of this state from now on, whenever this server leads. */
  public static void follow(MetadataState state) {
    AuditLogger logger = new AuditLogger();
    state.onLeadership(logger);
    state.onAudited(logger::log);
  }

  @Override
  public void began(long term) {
    leads = true;
  }

  @Override
  public void ended() {
    leads = false;
  }

  private void log(AuditRow row) {
    if (!leads) {
      return;
    }
    AuditEntry entry = AuditReader.entry(row);
    if (entry.result() == Errno.OK) {
      LOG.info(ProgramLog.UNLIMITED, "audit {}: {}", entry.number(), describe(entry));
    } else {
      // Limited like any repeated message: a read-only key can cause thousands a second.
      LOG.info("audit {}: refused with {}: {}", entry.number(), entry.result(), describe(entry));
    }
  }

  private static String describe(AuditEntry entry) {
    return entry.action()
        + (entry.key() == null ? "" : " by key " + entry.key())
        + (entry.machine() == null ? "" : " from " + entry.machine())
        + (entry.path() == null ? "" : " in " + Printable.of(entry.path()))
        + ": "
        + entry.detail();
  }
}
