package io.distfs.cli.doctor;

import io.distfs.cli.doctor.Findings.Code;
import io.distfs.shared.error.FsException;
import io.distfs.shared.key.NodeKey;
import io.distfs.shared.sizing.Hardware;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Checks of key files and data directories. */
record FileChecks(Findings findings) {

  private static final int PATH_BYTES_MAX = 100;
  private static final long FREE_BYTES_MIN = 16 << 20;

  /** A missing key is no problem by itself: local servers need none. */
  void key(Path file) {
    if (!Files.isReadable(file)) {
      return;
    }
    findings.check(
        "key " + file,
        () -> {
          try {
            NodeKey _ = NodeKey.load(file);
          } catch (FsException e) {
            findings.critical(
                Code.KEY_UNUSABLE,
                e.detail(),
                "correct or replace the key: see docs/operations/security.md#revoke-a-key");
          }
        });
  }

  void dataDirectory(Path data) {
    findings.check(
        "data directory " + data,
        () -> {
          if (Files.notExists(data.resolve("server.json"))) {
            findings.critical(
                Code.DATA_DIRECTORY,
                data + " is missing or not formatted",
                "mount its disk, or set the server up with 'distfs-server init' or 'distfs-server join'");
            return;
          }
          state(data);
          filesystem(data, Files.getFileStore(data).type());
          MetadataDiskCheck.run(findings, data, Hardware.diskOf(data));
          permissions(data);
        });
  }

  void disks(List<Path> disks) {
    Map<Object, Path> devices = new HashMap<>();
    for (Path disk : disks) {
      findings.check("disk " + disk, () -> disk(disk, devices));
    }
  }

  private void disk(Path disk, Map<Object, Path> devices) throws IOException {
    if (Files.notExists(disk.resolve("disk.json"))) {
      findings.warning(
          Code.DATA_DIRECTORY,
          "disk "
              + disk
              + " has no disk.json: it is not mounted, or the server has not used it yet",
          "see 'distfs disks' and docs/operations/disks.md");
      return;
    }
    FileStore filesystem = Files.getFileStore(disk);
    filesystem(disk, filesystem.type());
    if (filesystem.isReadOnly()) {
      findings.critical(
          Code.DATA_FILESYSTEM,
          "disk " + disk + " is read-only",
          "check 'dmesg', and make the disk writable again");
    }
    Path other = devices.putIfAbsent(Files.getAttribute(disk, "unix:dev"), disk);
    if (other != null) {
      findings.warning(
          Code.DATA_FILESYSTEM,
          "disks "
              + other
              + " and "
              + disk
              + " share a filesystem, whose free space may count twice",
          "check that both are mounted; drain and forget one of them");
    }
  }

  private void state(Path data) throws IOException {
    if (Files.exists(data.resolve("ended"))) {
      findings.critical(
          Code.DATA_DIRECTORY,
          data + " is retired",
          "rejoin with 'distfs-server join': see docs/operations/recovery.md#replace-the-data-directory");
    }
    if (data.toString().getBytes(StandardCharsets.UTF_8).length > PATH_BYTES_MAX) {
      findings.warning(
          Code.DATA_DIRECTORY,
          data + " is too long a path for the admin socket",
          "use a path of at most " + PATH_BYTES_MAX + " bytes");
    }
    FileStore disk = Files.getFileStore(data);
    if (disk.isReadOnly() || disk.getUsableSpace() < FREE_BYTES_MIN) {
      findings.critical(
          Code.DATA_FILESYSTEM,
          "the disk of " + data + (disk.isReadOnly() ? " is read-only" : " is full"),
          "check 'dmesg' and 'df', and make the disk writable again");
    }
  }

  void filesystem(Path data, String type) {
    String weakness =
        switch (type.replaceFirst("\\..*", "")) {
          case "tmpfs", "ramfs" -> "loses its contents at reboot";
          case "overlay" -> "is usually deleted with its container";
          case "btrfs", "zfs", "bcachefs" -> "does not keep preallocated space for overwrites";
          case "nfs", "nfs4", "cifs", "9p", "fuse", "fuseblk", "vfat", "exfat" ->
              "may not support mapped files and fsync reliably";
          default -> null;
        };
    if (weakness != null) {
      findings.warning(
          Code.DATA_FILESYSTEM,
          data + " is on " + type + ", which " + weakness,
          "move it to a local ext4 or XFS");
    }
  }

  private void permissions(Path data) throws IOException {
    String mode = PosixFilePermissions.toString(Files.getPosixFilePermissions(data));
    if (!mode.endsWith("------")) {
      findings.warning(
          Code.DATA_PERMISSIONS,
          data + " has mode " + mode + ", so other users may read all files",
          "run 'chmod 700 " + data + "'");
    }
    String owner = Files.getOwner(data).getName();
    for (String name : List.of("server.json", "lock", "key.p12", "raft", "meta", "blocks")) {
      Path entry = data.resolve(name);
      if (!Files.notExists(entry)
          && !Files.getOwner(entry).getName().equals(owner)
          && !owner.equals("root")) {
        findings.warning(
            Code.DATA_PERMISSIONS,
            entry + " does not belong to " + owner,
            "run 'chown -R " + owner + ": " + data + "'");
        return;
      }
    }
  }
}
