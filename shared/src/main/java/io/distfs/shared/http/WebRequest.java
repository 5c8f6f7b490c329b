package io.distfs.shared.http;

import java.util.function.BooleanSupplier;

/** A request that has passed the access checks. */
public record WebRequest(BooleanSupplier privilege) {
  /**
   * Whether it may see file paths: it has the token, or comes from root or this process's account.
   */
  public boolean isPrivileged() {
    return privilege.getAsBoolean();
  }
}
