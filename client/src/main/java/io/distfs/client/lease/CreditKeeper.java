package io.distfs.client.lease;

import io.distfs.client.meta.MetaSession;
import io.distfs.shared.error.FsException;
import io.distfs.shared.message.Mutation;
import io.distfs.shared.message.SessionMode;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Opens and ends the session's {@link QuotaCredit}, one step at a time. Thread-safe. */
final class CreditKeeper {
  private static final Logger LOG = LoggerFactory.getLogger(CreditKeeper.class);

  private final LeaseKeeper.Parts parts;
  private final RecallLoop recalls;
  private final QuotaCredit credit;
  private final AtomicBoolean running = new AtomicBoolean();

  CreditKeeper(LeaseKeeper.Parts parts, RecallLoop recalls) {
    this.parts = parts;
    this.recalls = recalls;
    this.credit = parts.writes().credit();
    credit.onDue(this::tick);
  }

  /** Begins the step that is due, if any. Does not block. */
  void tick() {
    QuotaCredit.State state = credit.state();
    boolean isDue = state == QuotaCredit.State.WANTED || state == QuotaCredit.State.SPENT;
    if (isDue && running.compareAndSet(false, true)) {
      parts.background().execute(this::step);
    }
  }

  private void step() {
    try {
      MetaSession session = parts.metadata().sessionIfAlive();
      if (session == null || !parts.writes().areOf(session.id())) {
        return; // the credit ends with the leases of its session
      }
      if (credit.open()) {
        setMode(session, SessionMode.ON_CREDIT);
      }
      if (credit.state() == QuotaCredit.State.SPENT) {
        end(session);
      }
    } catch (FsException e) {
      LOG.debug("the session's quota credit is unchanged for now: {}", e.getMessage());
    } finally {
      running.set(false);
    }
  }

  /** The mode first: until then the servers may grant further leases on credit. */
  private void end(MetaSession session) {
    setMode(session, SessionMode.BOUNDED_CREATES);
    recalls.commit(parts.writes().stopAll());
    // At once, since data passes all quotas until the servers hear that its lease is released.
    long _ = parts.writes().clean(session.lowestOpen(), parts.ahead()::isBuffered);
    credit.end();
  }

  private void setMode(MetaSession session, SessionMode mode) {
    var submitted = session.submitPatiently(new Mutation.SetSessionMode(mode));
    var _ = parts.metadata().awaitPatiently(submitted, "session mode " + mode);
  }
}
