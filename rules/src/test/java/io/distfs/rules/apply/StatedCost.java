package io.distfs.rules.apply;

import io.distfs.rules.apply.HostileTree.Shape;
import io.distfs.shared.error.Errno;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A request on a {@link HostileTree}, and how its cost may grow.
 *
 * @param request a mutation or a query
 * @param errno what it ends with, so that no count is that of an accidental refusal; null for any
 * @param linearIn the shapes that it may pass once. It must not grow with the others
 */
record StatedCost(String name, Object request, @Nullable Errno errno, Set<Shape> linearIn) {
  static StatedCost stated(String name, Object request, Shape... linearIn) {
    return new StatedCost(name, request, Errno.OK, Set.of(linearIn));
  }

  StatedCost endingWith(@Nullable Errno expected) {
    return new StatedCost(name, request, expected, linearIn);
  }
}
