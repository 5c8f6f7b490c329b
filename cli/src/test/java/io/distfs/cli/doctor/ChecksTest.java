package io.distfs.cli.doctor;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distfs.shared.cluster.ClusterMap;
import io.distfs.shared.cluster.HostPort;
import io.distfs.shared.cluster.ServerInfo;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.fs.Timestamp;
import io.distfs.shared.health.HealthCheck;
import io.distfs.shared.id.ClusterId;
import io.distfs.shared.id.ServerId;
import io.distfs.shared.message.ClusterState;
import io.distfs.shared.message.Program;
import io.distfs.shared.message.ServerReport;
import io.distfs.shared.sizing.DiskKind;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.UUID;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ChecksTest {

  @TempDir Path root;

  private final Findings findings = new Findings();

  private List<String> codes() {
    return findings.problems().stream().map(HealthCheck::code).toList();
  }

  private Path write(String name, String content) throws IOException {
    Files.createDirectories(root.resolve(name).getParent());
    return Files.writeString(root.resolve(name), content);
  }

  private void checkHost(String kernel, int limit, boolean canMount) throws IOException {
    write("proc/sys/kernel/osrelease", kernel);
    write("proc/self/limits", "Max open files   1024   " + limit + "   files");
    write("proc/sys/vm/max_map_count", limit + "\n");
    HostChecks host = new HostChecks(root, findings);
    host.forMounts(canMount);
    host.forServers();
  }

  @Test
  void suitableHostPassesAndWhatCannotBeReadIsSkipped() throws IOException {
    write("dev/fuse", "");
    checkHost("5.10.0-amd64", 65_530, true);
    assertThat(codes()).isEmpty();
    assertThat(findings.text())
        .contains("passed   kernel", "skipped  memory")
        .doesNotContain("passed   memory");
  }

  @Test
  void onlyLargeMetadataOnARotationalDiskIsAFinding() throws IOException {
    Path table = write("meta/generation-000001/000007.sst", "small");
    MetadataDiskCheck.run(findings, root, DiskKind.ROTATIONAL);
    try (RandomAccessFile sparse = new RandomAccessFile(table.toFile(), "rw")) {
      sparse.setLength(MetadataDiskCheck.LARGE_BYTES);
    }
    MetadataDiskCheck.run(findings, root, DiskKind.SOLID_STATE);
    MetadataDiskCheck.run(findings, root, DiskKind.UNKNOWN);
    assertThat(codes()).isEmpty();

    MetadataDiskCheck.run(findings, root, DiskKind.ROTATIONAL);
    assertThat(codes()).containsExactly("DATA_FILESYSTEM");
  }

  @Test
  void unsuitableHostHasAFindingForEachLack() throws IOException {
    write("proc/sys/fs/fuse/max_request_timeout", "60\n");
    checkHost("4.19.0", 1024, false);
    assertThat(codes())
        .containsExactly(
            "FUSE_UNAVAILABLE",
            "FUSE_UNAVAILABLE",
            "KERNEL_OLD",
            "FUSE_REQUEST_TIMEOUT",
            "LIMIT_LOW",
            "LIMIT_LOW");
    assertThat(findings.text()).doesNotContain("passed");
  }

  @ParameterizedTest
  @CsvSource({
    "60, 0, over 65535 s .*; over 60 s if mounted with --adapter jnr",
    "0, 600, over 600 s .*max_request_timeout=600\\)\\n"
  })
  void kernelRequestTimeoutIsFound(int defaultSeconds, int maxSeconds, String message)
      throws IOException {
    write("dev/fuse", "");
    write("proc/sys/fs/fuse/default_request_timeout", defaultSeconds + "\n");
    write("proc/sys/fs/fuse/max_request_timeout", maxSeconds + "\n");
    checkHost("7.3.0", 65_530, true);
    assertThat(codes()).containsExactly("FUSE_REQUEST_TIMEOUT");
    assertThat(findings.text()).containsPattern(message).contains("sysctl fs.fuse.");
  }

  @Test
  void missingRetiredAndExposedDataDirectoriesAreFound() throws IOException {
    Path data = root.resolve("data");
    new FileChecks(findings).dataDirectory(data);
    assertThat(data).doesNotExist();
    write("data/server.json", "{}");
    write("data/ended", "");
    Files.setPosixFilePermissions(data, PosixFilePermissions.fromString("rwxr-x---"));
    new FileChecks(findings).dataDirectory(data);
    assertThat(findings.text()).contains("not formatted", "is retired", "chmod 700 " + data);
  }

  @ParameterizedTest
  @CsvSource({"ext4,0", "xfs,0", "tmpfs,1", "btrfs,1", "overlay,1", "fuse.sshfs,1"})
  void unsuitableFilesystemsAreFound(String type, int problems) {
    new FileChecks(findings).filesystem(root, type);
    assertThat(codes()).hasSize(problems);
  }

  @Test
  void exposedKeyIsFound() throws IOException {
    new FileChecks(findings)
        .key(
            Files.setPosixFilePermissions(
                write("key.p12", ""), PosixFilePermissions.fromString("rw-r--r--")));
    assertThat(findings.text()).contains("KEY_UNUSABLE", "chmod 600");
  }

  @Test
  void everyMemberIsCheckedForReachabilityVersionAndClock() {
    List<ServerInfo> members =
        IntStream.of(1, 2)
            .mapToObj(
                id ->
                    new ServerInfo(
                        new ServerId(id), new UUID(0, id), new HostPort("127.0.0.1", id), 100, ""))
            .toList();
    ServerInfo first = members.getFirst();
    ServerReport report =
        new ServerReport(first.id(), 0, 0, 0, 0, 0, false).withProgram(new Program(6, "0.1"), null);
    ClusterState state =
        new ClusterState(
            new ClusterMap(new ClusterId(new UUID(1, 1)), 1, new Timestamp(0, 0), 2, members),
            first.id(),
            first.id(),
            List.of(new ClusterState.Member(report, 0)));
    Function<HostPort, ServerProbe.Result> probe =
        server -> {
          if (!server.equals(first.address())) {
            throw new FsException(Errno.EHOSTDOWN, "refused");
          }
          return new ServerProbe.Result(state, -9_000L);
        };
    assertThat(new ServerChecks(probe, findings).run(List.of(first.address()), "0.2")).hasSize(1);
    assertThat(codes()).containsExactly("SERVER_UNREACHABLE", "VERSION_MISMATCH", "CLOCK_SKEW");
    assertThat(findings.text()).contains("127.0.0.1:2: refused", "runs 0.1", "9 s behind");
  }

  @Test
  void bundleIsPrivateBoundedAndFreeOfSecrets() throws IOException {
    Bundle bundle = new Bundle();
    bundle.addLog(
        write("a.log", "START" + ".".repeat(2 << 20) + " distfs-server-AQSECRET_x-y END"));
    bundle.addLog(Files.createSymbolicLink(root.resolve("b.log"), write("key.p12", "SECRET")));
    Path file = root.resolve("bundle.zip");
    bundle.write(file);
    StringBuilder all = new StringBuilder();
    try (ZipFile zip = new ZipFile(file.toFile())) {
      for (ZipEntry entry : zip.stream().toList()) {
        all.append(
            new String(zip.getInputStream(entry).readAllBytes(), StandardCharsets.UTF_8)
                .replace(".", ""));
      }
    }
    assertThat(all)
        .contains("[token removed] END", "not collected")
        .doesNotContain("SECRET", "START");
    assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file)))
        .isEqualTo("rw-------");
    assertThatThrownBy(() -> bundle.write(file)).isInstanceOf(FileAlreadyExistsException.class);
  }
}
