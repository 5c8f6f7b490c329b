package io.distfs.shared.message;

/** When to enable the next feature level. */
public enum UpgradeRequest {
  /** After the day in which a rollback is possible. */
  AFTER_TRIAL,
  /** As soon as it locks no local client out. */
  NOW,
  /** At once, whichever local clients it locks out. 0.4.0 rejects this. */
  FORCED
}
