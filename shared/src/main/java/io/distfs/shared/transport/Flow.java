package io.distfs.shared.transport;

/**
 * Decides which of several {@link Lane#BULK} connections an upload may take.
 *
 * @param id one-way messages with the same ID keep their order, up to the request that ends them
 * @param hopsLeft of an upload that a server forwards, the servers yet to receive it; otherwise 0.
 *     Each value has its own connections. These wait only for those of a smaller value, so chains
 *     that form a circle cannot deadlock
 */
public record Flow(long id, int hopsLeft) {
  /** For all other messages. */
  public static final Flow NONE = new Flow(0, 0);

  boolean isForwarded() {
    return hopsLeft > 0;
  }
}
