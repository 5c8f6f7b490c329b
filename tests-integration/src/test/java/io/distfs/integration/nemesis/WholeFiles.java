package io.distfs.integration.nemesis;

import static org.assertj.core.api.Assertions.assertThat;

import io.distfs.client.vfs.Vfs;
import io.distfs.shared.fs.FileName;
import io.distfs.shared.fs.NewMode;
import io.distfs.shared.id.InodeId;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;

/** Writes and compares whole files through a client, which it closes. Not thread-safe. */
final class WholeFiles implements AutoCloseable {
  private static final int CREATE_OR_TRUNCATE = 01101;
  private static final Duration END_MAX = Duration.ofSeconds(5);

  private final Vfs vfs;

  WholeFiles(Vfs vfs) {
    this.vfs = vfs;
  }

  InodeId makeDirectory(InodeId parent, String name) {
    return vfs.makeNode(parent, FileName.of(name), NewMode.of(0040755), 0, Client.ROOT).inode();
  }

  InodeId lookUp(InodeId directory, String name) {
    return vfs.lookup(directory, FileName.of(name)).inode();
  }

  /** Durable on return. */
  void write(InodeId directory, String name, Blob blob) {
    Vfs.OpenFile file =
        vfs.create(
            directory, FileName.of(name), NewMode.of(0100644), CREATE_OR_TRUNCATE, Client.ROOT);
    try {
      assertThat(vfs.write(file, 0, blob.content())).isEqualTo(blob.bytes());
      vfs.sync(file, false);
    } finally {
      vfs.release(file);
    }
  }

  /** Returns the inode that the name referred to. */
  InodeId remove(InodeId directory, String name) {
    InodeId inode = lookUp(directory, name);
    vfs.unlink(directory, FileName.of(name), Client.ROOT);
    return inode;
  }

  Map<String, InodeId> list(InodeId directory) {
    Map<String, InodeId> entries = new TreeMap<>();
    Vfs.OpenDirectory open = vfs.openDirectory(directory);
    try {
      vfs.readDirectory(
          open,
          0,
          (name, _, attributes) -> {
            if (!FileName.isDots(name)) {
              entries.put(FileName.printable(name), attributes.inode());
            }
            return true;
          });
    } finally {
      vfs.releaseDirectory(open);
    }
    return entries;
  }

  void assertHolds(InodeId directory, Map<String, Blob> wanted) {
    assertThat(list(directory).keySet()).as("entries of %s", directory).isEqualTo(wanted.keySet());
    wanted.forEach((name, blob) -> assertHolds(lookUp(directory, name), blob));
  }

  void assertHolds(InodeId file, Blob wanted) {
    Overwriter.compare(vfs, file, wanted.content());
  }

  @Override
  public void close() {
    vfs.close(END_MAX);
  }
}
