package io.distfs.server.lease;

import io.distfs.shared.fs.ByteString;
import io.distfs.shared.fs.Credentials;
import io.distfs.shared.fs.FileName;
import io.distfs.shared.fs.Timestamp;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.message.Footprint;
import io.distfs.shared.message.Mutation;
import java.util.List;

/** Footprints of real mutations, with arbitrary values in the fields that leases ignore. */
final class Footprints {
  private Footprints() {}

  static Footprint write(InodeId file) {
    return Footprint.of(new Mutation.WriteData(file, List.of(), List.of(), Timestamp.EPOCH));
  }

  static Footprint create(InodeId directory, FileName name) {
    InodeId created = new InodeId(Long.MAX_VALUE);
    return Footprint.of(
        new Mutation.MakeNode(
            directory, name, created, 0, 0, ByteString.EMPTY, Credentials.ROOT, true));
  }

  static Footprint unlink(InodeId directory, FileName name) {
    return Footprint.of(new Mutation.Unlink(directory, name, Credentials.ROOT));
  }

  static Footprint link(InodeId file, InodeId directory, FileName name) {
    return Footprint.of(new Mutation.Link(file, directory, name, Credentials.ROOT));
  }
}
