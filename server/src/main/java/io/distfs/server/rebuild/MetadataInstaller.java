package io.distfs.server.rebuild;

import io.distfs.server.raft.RemoteSnapshot;
import io.distfs.server.raft.Reseeding;
import io.distfs.shared.id.ClusterId;
import io.distfs.shared.id.ServerId;
import java.io.IOException;
import java.util.OptionalLong;

/** Gives a data directory a peer's snapshot, as {@link Reseeding} does. For one thread. */
public interface MetadataInstaller {
  /** Returns the snapshot's last entry. The server may still be running. */
  long download(RemoteSnapshot source) throws IOException;

  /** The oldest snapshot that the log continues; empty if the log or the vote is damaged. */
  OptionalLong oldestUsable();

  /** Installs the complete download in the stopped server. */
  void install(ClusterId cluster, ServerId self, boolean keepsLog) throws IOException;
}
