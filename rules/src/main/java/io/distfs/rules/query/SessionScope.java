package io.distfs.rules.query;

import io.distfs.rules.row.Ancestors;
import io.distfs.rules.row.MetaReader;
import io.distfs.rules.row.Records;
import io.distfs.shared.error.Errno;
import io.distfs.shared.id.SessionId;
import io.distfs.shared.key.Scope;
import io.distfs.shared.message.Need;

/** The {@link ScopeRule} of one session, for the leader's check before the log. Not thread-safe. */
public final class SessionScope {
  private final ScopeRule rule;

  /** Over a view of the state. */
  public SessionScope(MetaReader reader, Scope scope, SessionId session, ReachCache cache) {
    Records records = new Records(new SnapshotReader(reader, cache), new Ancestors());
    this.rule = new ScopeRule(records, scope, Holdings.of(records, session), cache);
  }

  /** See {@link ScopeRule#check}. */
  public Errno check(Need need) {
    return rule.check(need);
  }

  /** See {@link ScopeRule#mayCreate}. */
  public boolean mayCreate(Need need) {
    return rule.mayCreate(need);
  }
}
