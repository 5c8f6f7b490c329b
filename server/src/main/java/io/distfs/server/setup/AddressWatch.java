package io.distfs.server.setup;

import io.distfs.shared.cluster.HostPort;
import java.time.Duration;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Warns when a server announces an IP address that its machine does not have. For one thread. */
public final class AddressWatch implements Runnable {
  /** How often to run it. */
  public static final Duration PERIOD = Duration.ofSeconds(10);

  private static final Logger LOG = LoggerFactory.getLogger(AddressWatch.class);

  private final HostPort announced;
  private final BooleanSupplier hasLeader;
  private final Supplier<List<String>> ownAddresses;
  private boolean wasAssigned;
  private boolean wasSuspect;
  private List<String> reported = List.of();

  /** Watches the address that the server announces. */
  public AddressWatch(HostPort announced, BooleanSupplier hasLeader) {
    this(announced, hasLeader, OwnAddress::all);
  }

  AddressWatch(HostPort announced, BooleanSupplier hasLeader, Supplier<List<String>> ownAddresses) {
    this.ownAddresses = ownAddresses;
    this.announced = announced;
    this.hasLeader = hasLeader;
  }

  @Override
  public void run() {
    if (OwnAddress.literal(announced.host()) == null) {
      return;
    }
    boolean isAssigned = OwnAddress.isAssigned(announced.host());
    wasAssigned |= isAssigned;
    // Behind NAT the address is never assigned, and the leader gets through all the same.
    boolean isSuspect = !isAssigned && (wasAssigned || !hasLeader.getAsBoolean());
    List<String> actual = isSuspect && wasSuspect ? ownAddresses.get() : List.of();
    if (!actual.isEmpty() && !actual.equals(reported)) {
      LOG.warn(
          "this server announces {}, but this machine has {}. If its address has changed, set 'address:' in server.yaml to the new one or to auto, and restart the server",
          announced,
          String.join(", ", actual));
    }
    reported = actual;
    wasSuspect = isSuspect;
  }
}
