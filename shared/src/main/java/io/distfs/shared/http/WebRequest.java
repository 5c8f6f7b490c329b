package io.distfs.shared.http;

import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** A request that has passed the access checks. */
public record WebRequest(Map<String, List<String>> parameters, BooleanSupplier privilege) {
  /**
   * Whether it may see file paths: it has the token, or comes from root or this process's account.
   */
  public boolean isPrivileged() {
    return privilege.getAsBoolean();
  }

  /** The first value of a query parameter, or null. */
  public @Nullable String parameter(String name) {
    return parameters.getOrDefault(name, List.of()).stream().findFirst().orElse(null);
  }
}
