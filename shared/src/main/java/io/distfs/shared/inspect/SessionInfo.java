package io.distfs.shared.inspect;

import io.distfs.shared.message.ScopeInfo;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * One session as the leader sees it. Immutable.
 *
 * @param lastSeenMillis time since its last request
 * @param report its latest; null for library clients
 * @param perSecond between its two latest reports; zero once these are old
 */
public record SessionInfo(
    Holder holder,
    State state,
    long lastSeenMillis,
    long locks,
    @Nullable MountReport report,
    Traffic perSecond,
    @Nullable ScopeInfo scope) {

  /** Of a session without a scope. */
  public SessionInfo(
      Holder holder,
      State state,
      long lastSeenMillis,
      long locks,
      @Nullable MountReport report,
      Traffic perSecond) {
    this(holder, state, lastSeenMillis, locks, report, perSecond, null);
  }

  SessionInfo with(@Nullable ScopeInfo known) {
    return new SessionInfo(holder, state, lastSeenMillis, locks, report, perSecond, known);
  }

  /** Null unless its report has one. */
  public @Nullable WriteMode mode() {
    return report == null ? null : report.mode();
  }

  /** The same with another mode in its report, if it has a report. */
  public SessionInfo withMode(@Nullable WriteMode mode) {
    MountReport changed = report == null ? null : report.with(mode);
    return new SessionInfo(holder, state, lastSeenMillis, locks, changed, perSecond, scope);
  }

  /** The names are on the wire. */
  public enum State {
    ACTIVE,
    /** Late with keep-alives or a recalled lease: others may be waiting for it. */
    UNRESPONSIVE,
    /** Past the session timeout; it ends when another session needs what it holds. */
    STALE,
    EVICTING;

    public String word() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  /** An element of {@code distfs mounts --json}. */
  public Map<String, @Nullable Object> json() {
    Map<String, @Nullable Object> json = holder.json();
    json.put("version", report == null ? null : Printable.of(report.version()));
    json.put("state", state.word());
    json.put("lastSeenMillis", lastSeenMillis);
    json.put("openFiles", report == null ? null : report.openFiles());
    json.put("locks", locks);
    json.put("dirtyBytes", report == null ? null : report.dirtyBytes());
    json.put("scope", ScopeText.json(scope));
    WriteMode mode = mode();
    json.put("writeBehind", mode == null ? null : mode.writesBehind());
    json.put("writeBehindReason", mode == null ? null : Printable.of(mode.reason()));
    if (report != null) {
      perSecond.putRates(json);
    }
    return json;
  }
}
