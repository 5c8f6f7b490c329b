package io.distfs.csi.controller;

import io.distfs.csi.rpc.Calls;
import io.grpc.Status;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * One page of a listing. Its token is the position of its last item, so deletions do not shift it.
 */
record Page<T>(List<T> items, String nextToken) {
  /** A request for the items behind a position. */
  record Request(long after, int itemsMax) {
    static Request of(String token, int entriesMax) {
      if (entriesMax < 0) {
        throw Calls.error(Status.INVALID_ARGUMENT, "max_entries is negative");
      }
      if (!token.matches("(after-[0-9]{1,18})?")) {
        throw Calls.error(
            Status.ABORTED,
            "starting_token '%s' is not from this driver; list from the start",
            token);
      }
      return new Request(
          token.isEmpty() ? 0 : Long.parseLong(token.substring(token.indexOf('-') + 1)),
          entriesMax == 0 ? Integer.MAX_VALUE : entriesMax);
    }

    /** From the items behind {@link #after}, each with its position. */
    <T> Page<T> take(Stream<Map.Entry<Long, T>> items) {
      List<Map.Entry<Long, T>> found = items.limit(itemsMax + 1L).toList();
      return new Page<>(
          found.stream().limit(itemsMax).map(Map.Entry::getValue).toList(),
          found.size() > itemsMax ? "after-" + found.get(itemsMax - 1).getKey() : "");
    }
  }
}
