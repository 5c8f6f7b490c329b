package io.distfs.shared.key;

import io.distfs.shared.fs.Credentials;
import io.distfs.shared.id.InodeId;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * What the servers confine a mount's key to. It never changes. Immutable.
 *
 * @param root the directory at the top of the key's tree, wherever it is moved
 */
public record Scope(InodeId root, Set<Right> rights, UserMapping mapping) {
  public Scope {
    rights = Collections.unmodifiableSet(Right.ofMask(Right.maskOf(rights)));
  }

  /** A tree without rights or mapping. */
  public static Scope of(InodeId root) {
    return new Scope(root, Set.of(), UserMapping.none());
  }

  /** The rights and the mapping, in the words of {@code distfs token mount}. */
  public List<String> words() {
    List<String> words = new ArrayList<>(rights.stream().map(Right::word).toList());
    switch (mapping) {
      case UserMapping.None _ -> {}
      case UserMapping.SquashRoot _ -> words.add("squash-root");
      case UserMapping.User(Credentials user) ->
          words.add(
              Stream.concat(Stream.of(user.gid()), user.groups().stream())
                  .map(Integer::toUnsignedString)
                  .collect(
                      Collectors.joining(
                          ",", "user " + Integer.toUnsignedString(user.uid()) + ":", "")));
    }
    return words;
  }
}
