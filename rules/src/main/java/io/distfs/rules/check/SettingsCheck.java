package io.distfs.rules.check;

import io.distfs.rules.row.Inode;
import io.distfs.rules.row.StoredSettings;
import io.distfs.rules.row.Table;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.setting.SettingsOwner;

/** Verifies that every row of settings can be read and has its owner. Stateless. */
final class SettingsCheck {

  private SettingsCheck() {}

  static void check(Inspection inspection) {
    inspection.each(
        Table.SETTINGS,
        (key, value) -> {
          SettingsOwner owner = StoredSettings.owner(key);
          if (!StoredSettings.decode(value).keySet().stream().allMatch(owner::supports)) {
            inspection.problem(owner + " has a setting that only directories can have");
          }
          if (owner.kind() == SettingsOwner.Kind.DIRECTORY) {
            Inode inode = inspection.records().inode(new InodeId(owner.id()));
            if (inode == null || !inode.isDirectory()) {
              inspection.problem("settings of inode " + owner.id() + ", which is no directory");
            }
          }
        });
  }
}
