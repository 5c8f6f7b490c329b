package io.distfs.rules.row;

import io.distfs.shared.setting.Quota;
import io.distfs.shared.setting.QuotaStatus;
import io.distfs.shared.setting.Setting;
import io.distfs.shared.setting.SettingsOwner;

/**
 * Since when an owner's usage has been above its soft limits: Unix times, 0 while it is not. A row
 * of {@link Table#USAGE} unless both are 0. Immutable.
 */
public record GraceRow(long bytesSince, long filesSince) {
  /** Before the owner's key. */
  public static final int TAG = 6;

  public static final GraceRow NONE = new GraceRow(0, 0);

  private static final int VERSION = 1;

  public static GraceRow read(MetaReader reader, SettingsOwner owner) {
    byte[] value = reader.get(Table.USAGE, UsageRow.key(TAG, owner));
    return value == null ? NONE : decode(value);
  }

  public static GraceRow decode(byte[] value) {
    ValueReader in = new ValueReader("grace period", VERSION, value);
    GraceRow row = new GraceRow(in.i64(), in.i64());
    in.end();
    return row;
  }

  /** Starts or ends the periods of an owner by its present usage. */
  public static void update(MetaTransaction transaction, QuotaStatus status, long nowSeconds) {
    Quota used = status.quota();
    GraceRow old = read(transaction, used.owner());
    new GraceRow(
            since(old.bytesSince, used.bytes(), status.bytes().limit(), nowSeconds),
            since(old.filesSince, used.files(), status.files().limit(), nowSeconds))
        .store(transaction, used.owner(), old);
  }

  private static long since(long old, long used, long limit, long nowSeconds) {
    if (limit == Setting.OFF || used <= limit) {
      return 0;
    }
    return old == 0 ? nowSeconds : old;
  }

  public void store(MetaTransaction transaction, SettingsOwner owner, GraceRow old) {
    if (equals(old)) {
      return;
    }
    if (equals(NONE)) {
      transaction.delete(Table.USAGE, UsageRow.key(TAG, owner));
    } else {
      transaction.put(
          Table.USAGE,
          UsageRow.key(TAG, owner),
          new ValueWriter(VERSION, 2 * Long.BYTES).i64(bytesSince).i64(filesSince).toBytes());
    }
  }
}
