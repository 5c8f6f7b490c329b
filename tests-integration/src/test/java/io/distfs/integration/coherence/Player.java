package io.distfs.integration.coherence;

import io.distfs.client.call.ServerCalls;
import io.distfs.client.vfs.ClientSettings;
import io.distfs.client.vfs.InvalidationListener;
import io.distfs.client.vfs.Vfs;
import io.distfs.client.vfs.WiredClient;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.fs.AttributeChange;
import io.distfs.shared.fs.Attributes;
import io.distfs.shared.fs.Credentials;
import io.distfs.shared.fs.FileName;
import io.distfs.shared.id.InodeId;
import java.util.List;
import java.util.function.Supplier;

/**
 * A client on a {@link Stage}, under as much of a kernel as believes one name. What its calls
 * change and see is written down. Thread-safe.
 */
final class Player implements InvalidationListener {
  /** What a mount adds to the time of a name, for callers that run late. */
  private static final long SLACK_NANOS = 100_000_000L;

  final Wire wire = new Wire();
  final Vfs vfs;
  private final Stage stage;
  private final String where;
  private long namedUntilNanos = System.nanoTime();

  Player(Stage stage, ClientSettings settings) {
    this.stage = stage;
    this.where = "on mount " + settings.name();
    this.vfs = WiredClient.connect(settings, calls -> wire.to(ServerCalls.class, calls));
  }

  /** Gives the file a mode that it never had. */
  void chmod() {
    int mode = stage.nextMode();
    stage
        .notes(where)
        .change("chmod", "mode", Integer.toOctalString(mode), () -> chmod(stage.file, mode));
  }

  private void chmod(InodeId inode, int mode) {
    var _ = vfs.setAttributes(inode, AttributeChange.ofMode(mode), Credentials.ROOT);
  }

  void changeFolder() {
    chmod(stage.folder, stage.nextMode());
  }

  /** Looks first, as a kernel does: only what is known is changed ahead. */
  void renameFolder(FileName from, FileName to) {
    var _ = vfs.getAttributes(InodeId.ROOT);
    var _ = vfs.lookup(InodeId.ROOT, from);
    vfs.rename(InodeId.ROOT, from, InodeId.ROOT, to, 0, Credentials.ROOT);
  }

  /** Gives the file its second name. */
  void link() {
    stage
        .notes(where)
        .change(
            "link",
            "name",
            Event.PRESENT,
            () -> vfs.link(stage.file, stage.folder, Stage.NAME, Credentials.ROOT));
  }

  void unlink() {
    stage
        .notes(where)
        .change(
            "unlink",
            "name",
            Event.ABSENT,
            () -> vfs.unlink(stage.folder, Stage.NAME, Credentials.ROOT));
  }

  void stat() {
    look("fstat", () -> vfs.getAttributes(stage.file));
  }

  void statByPath() {
    look("stat", () -> vfs.lookupPath(InodeId.ROOT, List.of(Stage.FOLDER, Stage.NAME)));
  }

  private void look(String call, Supplier<Attributes> body) {
    long begun = System.nanoTime();
    Attributes seen = body.get();
    long ended = System.nanoTime();
    Notes notes = stage.notes(where);
    notes.saw(call, "mode", Integer.toOctalString(seen.mode() & 0777), begun, ended);
    notes.saw(call, "name", seen.nlink() == 2 ? Event.PRESENT : Event.ABSENT, begun, ended);
  }

  /** Looks for the second name, through the kernel. */
  void lookUp() {
    stage.notes(where).look("lookup", "name", () -> namedNanos() > 0 ? Event.PRESENT : ask());
  }

  private String ask() {
    try {
      believe(vfs.lookup(stage.folder, Stage.NAME));
      return Event.PRESENT;
    } catch (FsException e) {
      if (e.errno() != Errno.ENOENT) {
        throw e;
      }
      return Event.ABSENT;
    }
  }

  private synchronized void believe(Attributes told) {
    namedUntilNanos = System.nanoTime() + vfs.believedNanos(told);
  }

  private synchronized long namedNanos() {
    return namedUntilNanos - System.nanoTime();
  }

  @Override
  public void invalidated(InodeId inode, boolean isLost) {}

  @Override
  public boolean takesRecalls() {
    return true;
  }

  @Override
  public long recalled(InodeId inode) {
    return inode.equals(stage.file) ? Math.max(0, namedNanos() + SLACK_NANOS) : 0;
  }
}
