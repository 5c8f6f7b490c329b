package io.distfs.integration.operations;

import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.distfs.client.admin.AdminSession;
import io.distfs.client.meta.MetadataClient;
import io.distfs.shared.cluster.HostPort;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.fs.Credentials;
import io.distfs.shared.fs.FileName;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.message.Mutation;
import io.distfs.shared.message.Query;
import java.nio.file.Path;
import java.util.List;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;

/** A program that uses a scoped key on inodes outside its tree. It fails if it gets anything. */
final class PryingClient {
  private PryingClient() {}

  /** With the server, the key file, and the numbers of the inodes. */
  public static void main(String[] arguments) {
    try (AdminSession session =
        new AdminSession(HostPort.parseAll(arguments[0]), "prying", Path.of(arguments[1]))) {
      MetadataClient metadata = session.metadata();
      for (String number : List.of(arguments).subList(2, arguments.length)) {
        InodeId inode = new InodeId(Long.parseLong(number));
        List<ThrowingCallable> attempts =
            List.of(
                () -> metadata.query(new Query.GetFileMap(inode, 0, 100)),
                () -> metadata.query(new Query.ReadDirectory(inode, 0, 10, true)),
                () ->
                    metadata.mutate(
                        new Mutation.Link(
                            inode, metadata.root(), FileName.of("mine"), Credentials.ROOT)));
        attempts.forEach(
            attempt ->
                assertThatExceptionOfType(FsException.class)
                    .isThrownBy(attempt)
                    .extracting(FsException::errno)
                    .isEqualTo(Errno.ESTALE));
      }
    }
  }
}
