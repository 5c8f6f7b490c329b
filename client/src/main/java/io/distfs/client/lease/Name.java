package io.distfs.client.lease;

import io.distfs.shared.fs.FileName;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.message.Footprint;
import io.distfs.shared.message.Mutation;
import java.util.ArrayList;
import java.util.List;

/** A name in a directory. Immutable. */
public record Name(InodeId directory, FileName name) {
  /** The entries that a mutation may add, replace or remove. */
  public static List<Name> changedBy(Mutation change) {
    List<Name> names = new ArrayList<>(2);
    for (Footprint.Entry entry : Footprint.of(change).entries()) {
      names.add(new Name(entry.directory(), entry.name()));
    }
    return names;
  }

  // Written out: those of a record are method handles, slow until they are compiled in full.
  @Override
  public boolean equals(Object other) {
    return other instanceof Name that && that.directory.equals(directory) && that.name.equals(name);
  }

  @Override
  public int hashCode() {
    return 31 * directory.hashCode() + name.hashCode();
  }
}
