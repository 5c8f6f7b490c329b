package io.distfs.client.lease;

import io.distfs.shared.fs.FileName;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.message.Mutation;
import java.util.List;

/** A name in a directory. Immutable. */
public record Name(InodeId directory, FileName name) {
  /** Those that a change gives or takes which can go ahead. */
  public static List<Name> changedBy(Mutation change) {
    return switch (change) {
      case Mutation.MakeNode make -> List.of(new Name(make.parent(), make.name()));
      case Mutation.Link link -> List.of(new Name(link.newParent(), link.newName()));
      case Mutation.Unlink unlink -> List.of(new Name(unlink.parent(), unlink.name()));
      case Mutation.RemoveDirectory remove -> List.of(new Name(remove.parent(), remove.name()));
      case Mutation.Rename rename ->
          List.of(
              new Name(rename.parent(), rename.name()),
              new Name(rename.newParent(), rename.newName()));
      default -> List.of();
    };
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
