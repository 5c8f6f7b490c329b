package io.distfs.cli.view;

import io.distfs.shared.inspect.Holder;
import io.distfs.shared.inspect.LockInfo;
import io.distfs.shared.inspect.MountReport;
import io.distfs.shared.inspect.Printable;
import io.distfs.shared.inspect.ScopeText;
import io.distfs.shared.inspect.SessionInfo;
import io.distfs.shared.inspect.WriteMode;
import java.util.List;

/** The text of {@code distfs mounts} and {@code distfs locks}. Stateless. */
public final class SessionTables {
  private static final String UNKNOWN = "-";

  private SessionTables() {}

  public static String mounts(List<SessionInfo> sessions) {
    TextTable table =
        new TextTable(
            "SESSION",
            "HOST",
            "MOUNT POINT",
            "VERSION",
            "STATE",
            "LAST SEEN",
            "OPEN",
            "LOCKS",
            "DIRTY",
            "SCOPE",
            "WRITE-BEHIND");
    for (SessionInfo session : sessions) {
      Holder holder = session.holder();
      MountReport report = session.report();
      WriteMode mode = session.mode();
      table.row(
          Long.toString(holder.session().value()),
          holder.host(),
          holder.mountPoint().isEmpty() ? UNKNOWN : holder.mountPoint(),
          report == null ? UNKNOWN : Printable.of(report.version()),
          session.state().word(),
          Units.age(session.lastSeenMillis()),
          report == null ? UNKNOWN : Units.count(report.openFiles()),
          Units.count(session.locks()),
          report == null ? UNKNOWN : Units.bytes(report.dirtyBytes()),
          ScopeText.cell(session.scope()),
          mode == null ? UNKNOWN : mode.text());
    }
    return sessions.isEmpty() ? "No mounts.\n" : table.render();
  }

  public static String locks(List<LockInfo> locks) {
    TextTable table =
        new TextTable("PATH", "STATE", "KIND", "MODE", "BYTES", "PID", "HOST", "SESSION");
    for (LockInfo lock : locks) {
      table.row(
          lock.file().label(),
          lock.waiting() ? "waiting" : "held",
          lock.kind(),
          lock.mode(),
          lock.range(),
          lock.isDelegation() ? UNKNOWN : Integer.toString(lock.lock().pid()),
          lock.holder().host(),
          Long.toString(lock.holder().session().value()));
    }
    return locks.isEmpty() ? "No locks.\n" : table.render();
  }
}
