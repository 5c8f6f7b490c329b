package io.distfs.cli.doctor;

import io.distfs.cli.doctor.Findings.Code;
import io.distfs.shared.error.Reasons;
import io.distfs.shared.libc.Accounts;
import io.distfs.shared.libc.KernelRelease;
import io.distfs.shared.mount.RequestTimeouts;
import io.distfs.shared.proc.ProcessFiles;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Checks of the kernel and its limits, read from /dev and /proc below {@code root}. */
record HostChecks(Path root, Findings findings) {

  private static final long OPEN_FILES_MIN = 4096;

  // A large store has about 8,000 block files, each mapped twice.
  private static final long MAPPINGS_MIN = 32_768;
  private static final long SERVER_MEMORY_KIB_MIN = 1 << 20;

  void forMounts(boolean canMount) {
    findings.check("FUSE", () -> fuse(canMount));
    findings.check("kernel version", this::kernel);
    findings.check("FUSE request timeout", this::requestTimeout);
    findings.check(
        "open-file limit",
        () ->
            limit(
                "proc/self/limits",
                "Max open files +\\S+ +",
                OPEN_FILES_MIN,
                "the hard limit on open files",
                "raise it with 'ulimit -Hn' or LimitNOFILE="));
  }

  void forServers() {
    findings.check(
        "mapping limit",
        () ->
            limit(
                "proc/sys/vm/max_map_count",
                "",
                MAPPINGS_MIN,
                "vm.max_map_count",
                "run 'sysctl vm.max_map_count=65530'"));
    findings.check(
        "memory",
        () ->
            limit(
                "proc/meminfo",
                "MemTotal: +",
                SERVER_MEMORY_KIB_MIN,
                "the memory in KiB",
                "add memory, or lower the caches: see docs/operations/sizing.md#memory"));
  }

  private void fuse(boolean canMount) {
    try {
      // Only an open reveals a container's device rules.
      FileChannel.open(root.resolve("dev/fuse"), StandardOpenOption.READ, StandardOpenOption.WRITE)
          .close();
    } catch (IOException e) {
      findings.warning(
          Code.FUSE_UNAVAILABLE,
          "cannot mount here: " + Reasons.of(e),
          "run 'modprobe fuse' and 'chmod 666 /dev/fuse'; a container needs --device /dev/fuse");
    }
    if (!canMount) {
      findings.warning(
          Code.FUSE_UNAVAILABLE,
          "this user has neither CAP_SYS_ADMIN nor a usable fusermount3",
          "install the package fuse3; a container needs --cap-add SYS_ADMIN");
    }
  }

  /** Whether this process may call mount(2) or, unless it is root, has a helper for that. */
  static boolean canMount() throws IOException {
    if (Accounts.own() == Accounts.ROOT) {
      int capSysAdmin = 21;
      return (ProcessFiles.SELF.status().capabilities() & (1L << capSysAdmin)) != 0;
    }
    return Stream.of(System.getenv().getOrDefault("PATH", "/usr/bin").split(":", -1))
        .flatMap(
            directory ->
                Stream.of(Path.of(directory, "fusermount3"), Path.of(directory, "fusermount")))
        .anyMatch(Files::isExecutable);
  }

  private void kernel() throws IOException {
    Matcher release = find(root.resolve("proc/sys/kernel/osrelease"), "(\\d+)\\.(\\d+)");
    if (!KernelRelease.isAtLeast(release.group(), 5, 4)) {
      findings.warning(
          Code.KERNEL_OLD,
          "Linux " + release.group() + " is older than 5.4",
          "upgrade the kernel, or install libfuse 2 and mount with --adapter jnr");
    }
  }

  private void requestTimeout() throws IOException {
    RequestTimeouts timeouts = RequestTimeouts.read(root);
    if (!timeouts.areSet()) {
      return;
    }
    long unnegotiated = timeouts.limitSeconds(false);
    String others =
        unnegotiated < timeouts.limitSeconds(true)
            ? "; over " + unnegotiated + " s if mounted with --adapter jnr or by 0.3.0 or older"
            : "";
    findings.warning(
        Code.FUSE_REQUEST_TIMEOUT, timeouts.describe(true) + others, RequestTimeouts.REMEDY);
  }

  private void limit(String file, String prefix, long min, String name, String remedy)
      throws IOException {
    long value = Long.parseLong(find(root.resolve(file), prefix + "(\\d{1,18})").group(1));
    if (value < min) {
      findings.warning(Code.LIMIT_LOW, name + " is " + value + ", below " + min, remedy);
    }
  }

  private static Matcher find(Path file, String regex) throws IOException {
    // Not readString: it reads one byte first, after which a sysctl file reports its end.
    Matcher matcher = Pattern.compile(regex).matcher(String.join("\n", Files.readAllLines(file)));
    if (!matcher.find()) {
      throw new IOException(file + " has an unknown format");
    }
    return matcher;
  }
}
