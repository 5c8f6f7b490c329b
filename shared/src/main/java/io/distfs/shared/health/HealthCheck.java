package io.distfs.shared.health;

import java.util.LinkedHashMap;
import java.util.Map;

/**
 * One finding. Immutable.
 *
 * @param code text, because a newer server may know more codes than {@link HealthCode} has
 */
public record HealthCheck(String code, Severity severity, String message, String remedy) {
  public Map<String, String> json() {
    Map<String, String> json = new LinkedHashMap<>();
    json.put("code", code);
    json.put("severity", severity.word());
    json.put("message", message);
    json.put("remedy", remedy);
    return json;
  }
}
