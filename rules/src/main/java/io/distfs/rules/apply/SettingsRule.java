package io.distfs.rules.apply;

import io.distfs.rules.row.GraceRow;
import io.distfs.rules.row.Inode;
import io.distfs.rules.row.Level;
import io.distfs.rules.row.MetaTransaction;
import io.distfs.rules.row.Refusal;
import io.distfs.rules.row.StoredSettings;
import io.distfs.rules.row.Table;
import io.distfs.rules.row.TrashState;
import io.distfs.rules.row.UsageCount;
import io.distfs.rules.row.Versioning;
import io.distfs.shared.error.Errno;
import io.distfs.shared.fs.StorageClass;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.message.Mutation;
import io.distfs.shared.message.Result;
import io.distfs.shared.setting.Quota;
import io.distfs.shared.setting.Setting;
import io.distfs.shared.setting.SettingsOwner;
import java.util.Map;

/** Changes settings. They live outside the inode, so no lease is affected. Stateless. */
final class SettingsRule {
  private static final long ACCOUNT_ID_MAX = 0xFFFF_FFFFL;

  private SettingsRule() {}

  static Result changeForSession(Transition transition, Mutation.ChangeSettings change) {
    Refusal.when(change.values().keySet().stream().anyMatch(Setting::isOfBackups), Errno.EPERM);
    return change(transition, change);
  }

  static Result change(Transition transition, Mutation.ChangeSettings change) {
    SettingsOwner owner = change.owner();
    if (owner.kind() == SettingsOwner.Kind.DIRECTORY) {
      Refusal.when(transition.directory(new InodeId(owner.id())).nlink == 0, Errno.ESTALE);
    } else {
      Refusal.when(owner.id() > ACCOUNT_ID_MAX, Errno.EINVAL);
    }
    MetaTransaction transaction = transition.transaction();
    Map<Setting, Long> values = new StoredSettings(transaction).own(owner);
    boolean wasLimited = Quota.isSetBy(values);
    change
        .values()
        .forEach(
            (setting, value) -> {
              Refusal.when(!owner.supports(setting), Errno.EINVAL);
              Refusal.when(
                  (setting.isSoft() || setting.isOfStorage())
                      && transition.level() < Level.RESILIENCE,
                  Errno.EOPNOTSUPP);
              if (value == Setting.INHERIT || (value == Setting.OFF && !setting.isInherited())) {
                values.remove(setting);
              } else {
                Refusal.when(!setting.accepts(value), Errno.EINVAL);
                if (setting == Setting.CLASS) {
                  MoveRule.requirePossible(transition, StorageClass.of(value));
                }
                values.put(setting, value);
              }
            });
    if (values.getOrDefault(Setting.TRASH, Setting.OFF) != Setting.OFF) {
      TrashState.update(transaction, state -> state); // removals look for the setting from now on
    }
    store(transition, owner, values);
    if (change.values().keySet().stream().anyMatch(Setting::isOfQuota)) {
      transition.quotas().limitsChanged();
      if (transition.level() >= Level.RESILIENCE) {
        GraceRow.update(transaction, transition.quotas().status(owner), transition.now().seconds());
      }
    }
    if (Quota.isSetBy(values)) {
      UsageCount _ = UsageCount.start(transaction);
    }
    if (wasLimited != Quota.isSetBy(values) && owner.kind() == SettingsOwner.Kind.DIRECTORY) {
      transition.primaries().limited(new InodeId(owner.id()));
    }
    return new Result.None();
  }

  /** Replaces an owner's row. From feature level 15, snapshots keep that of a directory. */
  static void store(Transition transition, SettingsOwner owner, Map<Setting, Long> values) {
    MetaTransaction transaction = transition.transaction();
    Versioning history = transaction.history();
    long birth = 0;
    if (history != null
        && owner.kind() == SettingsOwner.Kind.DIRECTORY
        && transition.level() >= Level.RESILIENCE) {
      history.preserveSettings(new InodeId(owner.id()));
      birth = history.birth();
    }
    transition.quotas().settingsChanged(owner);
    byte[] key = StoredSettings.key(owner);
    if (values.isEmpty()) {
      transaction.delete(Table.SETTINGS, key);
    } else {
      transaction.putInPlace(Table.SETTINGS, key, birth, StoredSettings.encode(values));
    }
  }

  /** Deletes the settings of an inode that is being deleted. */
  static void removeInode(Transition transition, Inode inode) {
    MetaTransaction transaction = transition.transaction();
    SettingsOwner owner = SettingsOwner.of(inode.id);
    if (inode.isDirectory() && transaction.get(Table.SETTINGS, StoredSettings.key(owner)) != null) {
      if (new StoredSettings(transaction).own(owner).containsKey(Setting.BACKUP)) {
        BackupRule.abandon(transition, inode.id);
      }
      store(transition, owner, Map.of());
      GraceRow.NONE.store(transaction, owner, GraceRow.read(transaction, owner));
      transition.quotas().removed(inode.id);
    }
  }
}
