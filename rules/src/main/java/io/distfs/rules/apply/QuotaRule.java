package io.distfs.rules.apply;

import io.distfs.rules.query.QuotaIndex;
import io.distfs.rules.row.Inode;
import io.distfs.rules.row.Level;
import io.distfs.rules.row.Records;
import io.distfs.rules.row.Refusal;
import io.distfs.rules.row.UsageAmount;
import io.distfs.rules.row.Written;
import io.distfs.shared.error.Errno;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.id.SessionId;
import io.distfs.shared.message.Command;
import io.distfs.shared.message.Footprint;
import io.distfs.shared.message.Mutation;
import io.distfs.shared.message.SessionMode;
import io.distfs.shared.setting.QuotaStatus;
import io.distfs.shared.setting.Setting;
import io.distfs.shared.setting.SettingsOwner;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Enforces quotas on the effect of each command of one log entry. Acknowledged changes are never
 * refused. Instead, near a limit the quota is <em>tight</em>: no write leases are granted under it,
 * so calls are synchronous and the one that would exceed it gets EDQUOT. Confined to one thread.
 */
final class QuotaRule {
  /** About what a mount can have dirty and in flight. */
  static final long TIGHT_BYTES = 256L << 20;

  /** For a session in {@link SessionMode#ON_CREDIT}; several mounts may spend theirs at once. */
  static final long TIGHT_BYTES_ON_CREDIT = 4 * SessionMode.CREDIT_BYTES;

  static final long TIGHT_FILES = 20_000;

  /** For a session in {@link SessionMode#BOUNDED_CREATES}; leaves time for a recall to arrive. */
  static final long TIGHT_FILES_BOUNDED = 4L * SessionMode.CREATES_AHEAD_MAX;

  /** A soft limit is tight this long before its grace period ends. */
  private static final long TIGHT_SECONDS = 10;

  private final Records records;
  private final QuotaIndex index;
  private final Set<InodeId> tight = new LinkedHashSet<>();
  private boolean limitsChanged;
  private boolean settingsChanged;

  QuotaRule(Records records, QuotaIndex index) {
    this.records = records;
    this.index = index;
  }

  void limitsChanged() {
    index.clear();
    limitsChanged = true;
  }

  void settingsChanged(SettingsOwner owner) {
    index.settingsChanged(owner);
    settingsChanged = true;
  }

  /** What an owner itself sets. The map is shared. */
  Map<Setting, Long> settings(SettingsOwner owner) {
    return index.settings(records.reader(), owner);
  }

  /** A directory with settings is freed. */
  void removed(InodeId directory) {
    index.forget(directory);
  }

  /** A command was refused, and the settings that it may have changed with it. */
  void undone() {
    if (settingsChanged) {
      index.clear();
    }
  }

  /** Has the write leases on these recalled, as under a tight quota. */
  void recall(List<InodeId> inodes) {
    tight.addAll(inodes);
  }

  QuotaRecalls recalls() {
    return new QuotaRecalls(limitsChanged, List.copyOf(tight));
  }

  boolean isLimited(SettingsOwner owner) {
    return index.isLimited(records.reader(), owner);
  }

  QuotaStatus status(SettingsOwner owner) {
    return index.status(records.reader(), owner);
  }

  /** See {@link QuotaIndex#covering}. */
  List<SettingsOwner> covering(@Nullable InodeId directory) {
    return index.covering(records, directory);
  }

  /**
   * Checks a command before its inodes are written: EDQUOT.
   *
   * @param isExempt asked only if a limit would be exceeded
   * @return the inodes that a tight quota keeps from being leased afterwards
   */
  Set<InodeId> admit(Transition transition, List<InodeChange> changes, BooleanSupplier isExempt) {
    QuotaGrowth growth = new QuotaGrowth(transition, changes);
    Verdict verdict = judge(transition, growth.byOwner());
    Refusal.when(verdict.isExceeded && !isExempt.getAsBoolean(), Errno.EDQUOT);
    growth.storeCharges();
    Set<InodeId> withheld = new LinkedHashSet<>();
    for (InodeChange change : changes) {
      updateIndex(change);
      if (verdict.withholds(change.after())) {
        withheld.add(change.after().id);
      }
    }
    tight.addAll(withheld);
    return withheld;
  }

  /** Whether a write lease on this inode must be withheld. */
  boolean isTight(Transition transition, Inode inode) {
    var unchanged = new QuotaGrowth(transition, List.of(new InodeChange(inode, inode)));
    Map<SettingsOwner, UsageAmount> owners = unchanged.byOwner();
    owners.replaceAll((_, _) -> UsageAmount.ZERO);
    return judge(transition, owners).withholds(inode);
  }

  /** A limit of files concerns only directories: no change of a file makes another. */
  private record Verdict(boolean isExceeded, boolean withholdsAll, boolean withholdsDirectories) {
    boolean withholds(Inode inode) {
      return withholdsAll || (withholdsDirectories && inode.isDirectory());
    }
  }

  private Verdict judge(Transition transition, Map<SettingsOwner, UsageAmount> growth) {
    long now = transition.now().seconds();
    boolean isExceeded = false;
    boolean areBytesTight = false;
    boolean areFilesTight = false;
    for (Map.Entry<SettingsOwner, UsageAmount> entry : growth.entrySet()) {
      QuotaStatus status = status(entry.getKey());
      UsageAmount more = entry.getValue();
      isExceeded |=
          more.bytes() > Math.max(0, status.bytesLeft(now))
              || more.files() > Math.max(0, status.filesLeft(now));
      long bytesLeft = status.bytesLeft(now + TIGHT_SECONDS);
      areBytesTight |=
          bytesLeft - TIGHT_BYTES < more.bytes()
              && (bytesLeft - TIGHT_BYTES_ON_CREDIT < more.bytes()
                  || !Sessions.isIn(transition, SessionMode.ON_CREDIT));
      long filesLeft = status.filesLeft(now + TIGHT_SECONDS);
      areFilesTight |=
          filesLeft - TIGHT_FILES < more.files()
              && (filesLeft - TIGHT_FILES_BOUNDED < more.files() || !boundsCreates(transition));
    }
    boolean withholdsAll =
        areBytesTight || (areFilesTight && transition.level() < Level.RESILIENCE);
    return new Verdict(isExceeded, withholdsAll, areFilesTight);
  }

  private static boolean boundsCreates(Transition transition) {
    return Sessions.isIn(transition, SessionMode.BOUNDED_CREATES)
        || Sessions.isIn(transition, SessionMode.ON_CREDIT);
  }

  private void updateIndex(InodeChange change) {
    Inode after = change.after();
    if (after.isDirectory() && change.before() != null && change.isMove()) {
      if (after.nlink == 0) {
        index.forget(after.id);
      } else {
        index.directoryMoved();
      }
    }
  }

  /**
   * Whether a command passes all quotas: the leader's, a flush, a restore's, a new limit, and data
   * that its session may have acknowledged under a write lease.
   */
  static boolean isExempt(Transition transition, Command command) {
    if (transition.isPromised()
        || command.session().equals(SessionId.SYSTEM)
        || command.mutation() instanceof Mutation.ChangeSettings
        || Sessions.isIn(transition, SessionMode.RESTORING)) {
      return true;
    }
    Footprint footprint = Footprint.of(command.mutation());
    return (command.mutation() instanceof Mutation.WriteData
            || command.mutation() instanceof Mutation.AppendData)
        && Written.of(transition.transaction(), command.session()).stream()
            .anyMatch(written -> written.inodes().containsAll(footprint.contents()));
  }
}
