package io.distfs.shared.wire;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.fs.FileName;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.message.Mutation;
import java.util.List;
import org.junit.jupiter.api.Test;

final class AuditCodecTest {
  private static final int DENIED = 84;

  private static void assertRejected(WireWriter bytes) {
    assertThatThrownBy(
            () -> MutationCodec.MUTATION.read(new WireReader("mutation", bytes.toBuffer())))
        .isInstanceOf(FsException.class)
        .matches(e -> ((FsException) e).errno() == Errno.EBADMSG);
  }

  @Test
  void nestedRefusalsDoNotOverflowTheStack() {
    WireWriter writer = new WireWriter();
    for (int i = 0; i < 500_000; i++) {
      writer.u8(DENIED);
      ErrnoCodec.ERRNO.write(writer, Errno.EROFS);
    }
    assertRejected(writer);
  }

  @Test
  void aRefusalNeedsAnErrorAndAnAuditedMutation() {
    Mutation audited = new Mutation.DeleteSnapshot(InodeId.ROOT, FileName.of("a"));
    for (Mutation denied :
        List.of(
            new Mutation.Denied(Errno.OK, audited),
            new Mutation.Denied(Errno.EROFS, new Mutation.RaiseLevel(1)))) {
      WireWriter writer = new WireWriter();
      MutationCodec.MUTATION.write(writer, denied);
      assertRejected(writer);
    }
  }
}
