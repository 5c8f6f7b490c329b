package io.distfs.mount.takeover;

import io.distfs.mount.state.MountState;
import io.distfs.mount.state.ProcessIdentity;
import io.distfs.shared.libc.FileDescriptors;
import io.distfs.shared.proc.ProcessFiles;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.List;

/** The open FUSE device and the mount state, which are all that a successor needs. Immutable. */
public record Descriptors(int device, int state) {
  /** As a service manager knows them, in the order of {@link #list}. */
  static final List<String> NAMES = List.of("device", "state");

  List<Integer> list() {
    return List.of(device, state);
  }

  /** False after an unmount or an abort, when the device reports POLLERR. */
  boolean isConnected() {
    return FileDescriptors.poll(device, 0, Duration.ZERO) == 0;
  }

  /** In another PID namespace, neither the owner nor the kernel's callers could be looked up. */
  MountState openState() {
    MountState opened = MountState.open(state);
    if (!opened.identity().namespace().equals(ProcessIdentity.namespace())) {
      throw new NotTakenOverException(
          "the mount belongs to another PID namespace; start the successor there");
    }
    return opened;
  }

  /** A mount point may have had several mounts. */
  boolean areOfSameMount(Descriptors other) {
    try {
      return Files.isSameFile(
          ProcessFiles.SELF.descriptor(state), ProcessFiles.SELF.descriptor(other.state));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  void close() {
    list().forEach(FileDescriptors::close);
  }
}
