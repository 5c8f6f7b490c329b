package io.distfs.client.nio;

import io.distfs.shared.fs.Credentials;
import io.distfs.shared.proc.ProcessFiles;
import io.distfs.shared.proc.ProcessStatus;
import java.io.IOException;

/** The identity that a filesystem acts with. Immutable. */
public record Caller(Credentials credentials, int umask) {

  /** The current IDs and umask of this process. */
  public static Caller ofThisProcess() throws IOException {
    ProcessStatus status = ProcessFiles.SELF.status();
    return new Caller(status.credentials(), status.umask());
  }
}
