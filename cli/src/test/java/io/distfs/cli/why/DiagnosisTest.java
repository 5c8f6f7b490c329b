package io.distfs.cli.why;

import static org.assertj.core.api.Assertions.assertThat;

import io.distfs.shared.fs.ByteString;
import io.distfs.shared.fs.FileLock;
import io.distfs.shared.health.HealthCheck;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.id.SessionId;
import io.distfs.shared.inspect.Caller;
import io.distfs.shared.inspect.FileLocks;
import io.distfs.shared.inspect.FileState;
import io.distfs.shared.inspect.Holder;
import io.distfs.shared.inspect.MountCalls;
import io.distfs.shared.inspect.SessionInfo;
import io.distfs.shared.inspect.SlowCall;
import io.distfs.shared.inspect.Traffic;
import io.distfs.shared.inspect.WaitReason;
import io.distfs.shared.message.HeldLock;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DiagnosisTest {
  private static final InodeId INODE = new InodeId(9);
  private static final Holder READER = new Holder(new SessionId(16), ByteString.of("web1:/mnt"));
  private static final Holder WRITER = new Holder(new SessionId(17), ByteString.of("web2:/mnt"));
  private static final FileLocks FILE =
      new FileLocks(
          INODE,
          ByteString.of("/db/app"),
          List.of(lock(READER, 512, 901), lock(WRITER, 0, 902)),
          List.of(),
          null);
  private static final List<SessionInfo> SESSIONS =
      List.of(
          new SessionInfo(READER, SessionInfo.State.ACTIVE, 0, 1, null, Traffic.NONE),
          new SessionInfo(WRITER, SessionInfo.State.STALE, 0, 1, null, Traffic.NONE));

  private static HeldLock lock(Holder holder, long start, int pid) {
    return new HeldLock(
        holder.session(),
        new FileLock(FileLock.Kind.RECORD, FileLock.Mode.EXCLUSIVE, start, start + 511, pid, pid));
  }

  private static Diagnosis withLockWaiter(String path) {
    return withLockWaiter(path, FILE);
  }

  private static Diagnosis withLockWaiter(String path, FileLocks file) {
    SlowCall call =
        new SlowCall(
            "setlk",
            new Caller(4711, "sqlite3"),
            INODE,
            12_000,
            WaitReason.LOCK,
            lock(READER, 0, 4711),
            null);
    return new Diagnosis(
        new Evidence(
            path,
            new MountCalls(List.of(call), List.of()),
            null,
            Map.of(INODE, file),
            SESSIONS,
            List.of()));
  }

  @Test
  void holderOfTheConflictingRangeIsNamed() {
    assertThat(withLockWaiter("/db/app").text())
        .startsWith(
            """
        setlk on /db/app by pid 4711 (sqlite3) has waited 12.0 s for a write lock on bytes 0-511,
          held by pid 902 on web2:/mnt (session 17). End that process, or: distfs mounts evict 17
        """);
  }

  @Test
  void delegationIsNotBlamedOnAProcess() {
    FileLocks file = new FileLocks(INODE, FILE.path(), List.of(), List.of(), WRITER.session());
    assertThat(withLockWaiter("/db/app", file).text())
        .contains("for the lock delegation,\n  held by web2:/mnt (session 17). Resume it");
    assertThat(findings(new FileState(file, List.of(), false, FileState.Layout.EMPTY)))
        .containsExactly("LEASE_HELD");
  }

  @ParameterizedTest
  @CsvSource({"/, true", "/db, true", "/db/apple, false", "/other, false"})
  void onlyCallsAlongThePathCount(String path, boolean isBlocked) {
    assertThat(withLockWaiter(path).isBlocked()).isEqualTo(isBlocked);
  }

  @Test
  void findingsDescribeTheFile() {
    assertThat(
            findings(
                new FileState(
                    FILE, List.of(WRITER.session()), true, new FileState.Layout(1000, 4 << 20, 2))))
        .containsExactly("LEASE_HELD", "LEASE_CONTENDED", "FRAGMENTED", "UNDER_REPLICATED");
    assertThat(
            findings(
                new FileState(
                    FILE,
                    List.of(READER.session()),
                    false,
                    new FileState.Layout(1000, 4L << 30, 0))))
        .isEmpty();
  }

  private static List<String> findings(FileState file) {
    return Findings.of(new Evidence("/db/app", null, file, Map.of(), SESSIONS, List.of())).stream()
        .map(HealthCheck::code)
        .toList();
  }
}
