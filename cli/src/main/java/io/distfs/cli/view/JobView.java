package io.distfs.cli.view;

import io.distfs.shared.maintenance.JobProgress;
import io.distfs.shared.maintenance.Operation;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;

/** The result of a maintenance command. Immutable. */
public record JobView(Operation operation, JobProgress progress) {
  /** For people. */
  public String text() {
    String name = operation.name().toLowerCase(Locale.ROOT);
    String head =
        switch (progress.state()) {
          case RUNNING ->
              name
                  + " started: "
                  + ActivityView.line(progress.detail(), progress.bytesLeft(), -1)
                  + "\n'distfs status' shows its progress.";
          case DONE ->
              operation == Operation.MIGRATE
                  ? progress.detail()
                  : name + " done: " + progress.detail();
          case FAILED -> name + " failed: " + progress.detail();
        };
    return head
        + "\n"
        + progress.lostFiles().stream()
            .map(path -> "  " + path + "\n")
            .collect(Collectors.joining());
  }

  /** For {@code --json}. */
  public Map<String, Object> json() {
    Map<String, Object> json = new LinkedHashMap<>();
    json.put("state", progress.state().name().toLowerCase(Locale.ROOT));
    json.put("detail", progress.detail());
    json.put("bytesLeft", progress.bytesLeft());
    json.putAll(progress.counts());
    if (operation == Operation.SCRUB) {
      json.put("lostFiles", progress.lostFiles());
    }
    return json;
  }
}
