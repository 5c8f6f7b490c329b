package io.distfs.cli.why;

import io.distfs.shared.health.HealthCheck;
import io.distfs.shared.health.HealthCode;
import io.distfs.shared.inspect.FileLocks;
import io.distfs.shared.inspect.FileState;
import io.distfs.shared.inspect.Holder;
import io.distfs.shared.inspect.Inspector;
import io.distfs.shared.inspect.LockInfo;
import io.distfs.shared.inspect.MountCalls;
import io.distfs.shared.inspect.Printable;
import io.distfs.shared.inspect.SlowCall;
import io.distfs.shared.inspect.WaitReason;
import io.distfs.shared.message.HeldLock;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The output of {@code distfs why}: a mount's calls joined with the leader's locks. Immutable. */
public final class Diagnosis {
  private static final int RECENT_SHOWN = 10;

  private final Evidence evidence;
  private final List<HealthCheck> findings;
  private final List<Explained> waits;
  private final List<Explained> recent;

  private record Explained(SlowCall call, WaitReason reason, @Nullable LockInfo conflict) {}

  public Diagnosis(Evidence evidence) {
    this.evidence = evidence;
    this.findings = Findings.of(evidence);
    MountCalls calls =
        Objects.requireNonNullElse(evidence.calls(), new MountCalls(List.of(), List.of()));
    // The mount notices the loss of its leader only when a request times out.
    boolean leaderless = found(HealthCode.NO_LEADER.name());
    this.waits =
        calls.waiting().stream()
            .filter(this::concernsPath)
            .map(
                call ->
                    new Explained(
                        call, leaderless ? WaitReason.LEADER : call.reason(), conflict(call)))
            .toList();
    this.recent =
        calls.recent().stream()
            .filter(this::concernsPath)
            .map(call -> new Explained(call, call.reason(), null))
            .toList();
  }

  /** Whether a call waits, or the daemon serves none at all. */
  public boolean isBlocked() {
    return !waits.isEmpty() || found(Investigation.DAEMON_UNRESPONSIVE);
  }

  private boolean found(String code) {
    return findings.stream().anyMatch(finding -> finding.code().equals(code));
  }

  /** Calls on the path, below it, and on the directories above, which a lookup has to pass. */
  private boolean concernsPath(SlowCall call) {
    FileState target = evidence.target();
    FileLocks file = evidence.files().get(call.inode());
    if (file == null || (target != null && target.locks().inode().equals(call.inode()))) {
      return true;
    }
    if (file.path().length() == 0) {
      return target == null || evidence.path().equals("/");
    }
    Path asked = Path.of(Printable.of(evidence.path()));
    return asked.startsWith(file.label()) || Path.of(file.label()).startsWith(asked);
  }

  private @Nullable LockInfo conflict(SlowCall call) {
    HeldLock wanted = call.lock();
    FileLocks file = evidence.files().get(call.inode());
    if (wanted == null || file == null) {
      return null;
    }
    return Inspector.named(List.of(file), evidence.sessions()).stream()
        .filter(lock -> !lock.waiting())
        .filter(
            lock ->
                lock.isDelegation()
                    || new HeldLock(lock.holder().session(), lock.lock())
                        .conflictsWith(wanted.session(), wanted.lock()))
        .findFirst()
        .orElse(null);
  }

  private String path(SlowCall call) {
    FileLocks file = evidence.files().get(call.inode());
    return file == null ? FileLocks.label(call.inode()) : file.label();
  }

  public Map<String, Object> json() {
    Map<String, Object> json = new LinkedHashMap<>();
    json.put("waits", waits.stream().map(this::json).toList());
    json.put("recent", recent.stream().map(this::json).toList());
    json.put("findings", findings.stream().map(HealthCheck::json).toList());
    return json;
  }

  private Map<String, @Nullable Object> json(Explained wait) {
    SlowCall call = wait.call;
    Holder lease = call.leaseHolder();
    Map<String, @Nullable Object> json = new LinkedHashMap<>();
    json.put("op", call.op());
    json.put("path", path(call));
    json.put("pid", call.caller().pid());
    json.put("command", Printable.of(call.caller().command()));
    json.put("millis", call.millis());
    json.put("reason", wait.reason.word());
    if (wait.conflict != null) {
      json.put("holder", wait.conflict.json());
    } else {
      json.put("holder", lease == null ? null : lease.json());
    }
    return json;
  }

  public String text() {
    StringBuilder text = new StringBuilder();
    waits.forEach(
        wait -> text.append(sentence(wait, "has waited")).append(remedy(wait)).append('\n'));
    if (waits.isEmpty() && evidence.calls() != null) {
      text.append("No call is blocked.\n");
    }
    if (evidence.target() == null && !evidence.sessions().isEmpty()) {
      text.append(
          "The leader knows no file %s; symlinks on the mount are not followed.%n"
              .formatted(Printable.of(evidence.path())));
    }
    if (!recent.isEmpty()) {
      text.append("\nRecent slow calls, latest first:\n");
      recent.stream()
          .limit(RECENT_SHOWN)
          .forEach(call -> text.append(sentence(call, "waited").indent(2)));
    }
    for (HealthCheck finding : findings) {
      text.append(
          "%n%s: %s%n  %s%n".formatted(finding.code(), finding.message(), finding.remedy()));
    }
    return text.toString().stripLeading();
  }

  private String sentence(Explained wait, String verb) {
    SlowCall call = wait.call;
    LockInfo lock = wait.conflict;
    String awaited = wait.reason.phrase();
    if (lock != null && lock.isDelegation()) {
      awaited = "the lock delegation,\n  held by " + lock.holder();
    } else if (lock != null) {
      awaited =
          "a %s lock on bytes %s,%n  held by pid %d on %s"
              .formatted(lock.mode(), lock.range(), lock.lock().pid(), lock.holder());
    } else if (wait.reason == WaitReason.LEASE) {
      awaited += ",\n  held by the unresponsive mount " + call.leaseHolder();
    }
    return String.format(
        Locale.ROOT,
        "%s on %s by %s %s %.1f s for %s.",
        Printable.of(call.op()),
        path(call),
        call.caller(),
        verb,
        call.millis() / 1e3,
        awaited);
  }

  private static String remedy(Explained wait) {
    LockInfo lock = wait.conflict;
    if (lock != null && !lock.isDelegation()) {
      return " End that process, or: " + Findings.evictCommand(lock.holder());
    }
    return lock == null && wait.call.leaseHolder() == null
        ? ""
        : " Resume it, or wait for its session to time out.";
  }
}
