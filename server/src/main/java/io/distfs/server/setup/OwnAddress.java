package io.distfs.server.setup;

import io.distfs.server.cluster.FolderLayout;
import io.distfs.server.security.Neighbours;
import io.distfs.shared.cluster.HostPort;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.key.KeyId;
import io.distfs.shared.key.NodeKey;
import io.distfs.shared.message.KeyedServer;
import java.io.IOException;
import java.net.DatagramSocket;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** By which address other machines reach this one. Stateless. */
public final class OwnAddress {
  private static final Logger LOG = LoggerFactory.getLogger(OwnAddress.class);
  private static final Path ROUTES = Path.of("/proc/net/route");
  private static final Path IPV6_ADDRESSES = Path.of("/proc/net/if_inet6");
  private static final Path IPV6_ROUTES = Path.of("/proc/net/ipv6_route");

  /** IFA_F_TEMPORARY and IFA_F_DEPRECATED of linux/if_addr.h: such addresses last for hours. */
  private static final int SHORT_LIVED = 0x01 | 0x20;

  private static final String ANYWHERE = "00000000";

  private OwnAddress() {}

  /** An address and the interface that has it. */
  record Candidate(String device, InetAddress address) {}

  /**
   * The address to announce where none is configured: the interface that {@code listen} names; else
   * the one announced last, while this machine has it; else the one that leads to the peers.
   *
   * @throws FsException as {@link #find}, if the data directory has never announced one
   */
  public static HostPort detect(Path data, HostPort listen) {
    if (!isWildcard(listen)) {
      return listen;
    }
    FolderLayout layout = new FolderLayout(data);
    List<KeyedServer> servers = Neighbours.load(layout.neighbours()).servers();
    KeyId own = Files.exists(layout.key()) ? NodeKey.load(layout.key()).id() : null;
    String last = null;
    List<HostPort> peers = new ArrayList<>();
    for (KeyedServer server : servers) {
      if (server.key().equals(own)) {
        last = server.address().host();
      } else {
        peers.add(server.address());
      }
    }
    if (last == null) {
      return new HostPort(find(), listen.port());
    }
    return new HostPort(isAssigned(last) ? last : successor(last, peers), listen.port());
  }

  /** Stays with the last one while the network is not up yet. */
  private static String successor(String last, List<HostPort> peers) {
    try {
      if (peers.isEmpty()) {
        return find();
      }
      try (DatagramSocket route = new DatagramSocket()) { // connecting it sends nothing
        route.connect(
            new InetSocketAddress(
                InetAddress.getAllByName(peers.getFirst().host())[0], peers.getFirst().port()));
        NetworkInterface device = NetworkInterface.getByInetAddress(route.getLocalAddress());
        if (route.getLocalAddress() instanceof Inet4Address source && !source.isLoopbackAddress()) {
          return source.getHostAddress();
        }
        // IPv6 prefers a temporary source address: take the lasting one of that interface.
        return choose(candidates(), device == null ? null : device.getName());
      }
    } catch (IOException | FsException e) {
      LOG.warn(
          "{} is not an address of this machine, and no other was found: {}", last, e.getMessage());
      return last;
    }
  }

  /** Whether a host is a literal address of one of this machine's interfaces. */
  static boolean isAssigned(String host) {
    InetAddress address = literal(host);
    try {
      return address != null
          && (address.isLoopbackAddress() || NetworkInterface.getByInetAddress(address) != null);
    } catch (SocketException e) {
      throw new FsException(Errno.EIO, "listing the network interfaces: " + e, e);
    }
  }

  /** The addresses of this machine that others could use. */
  static List<String> all() {
    try {
      return candidates().stream().map(OwnAddress::text).toList();
    } catch (IOException e) {
      throw new FsException(Errno.EIO, "listing the network interfaces: " + e, e);
    }
  }

  /**
   * Drops an IPv6 zone, which names an interface of this machine only; a link-local address needs
   * it.
   */
  public static HostPort withoutZone(HostPort address) {
    InetAddress literal = literal(address.host());
    return literal == null || literal.isLinkLocalAddress()
        ? address
        : new HostPort(withoutZone(address.host()), address.port());
  }

  private static String withoutZone(String host) {
    return host.replaceFirst("%.*", "");
  }

  /** Whether it stands for all interfaces, so that nobody can connect to it. */
  public static boolean isWildcard(HostPort address) {
    InetAddress literal = literal(address.host());
    return literal != null && literal.isAnyLocalAddress();
  }

  /** Null for a name. */
  public static @Nullable InetAddress literal(String host) {
    try {
      return InetAddress.ofLiteral(withoutZone(host));
    } catch (IllegalArgumentException _) {
      return null;
    }
  }

  /**
   * The one address of this machine, or the one on the way to everywhere else.
   *
   * @throws FsException EINVAL with what there is to choose from
   */
  public static String find() {
    try {
      String device = defaultDevice(Files.readString(ROUTES));
      return choose(candidates(), device == null ? defaultIpv6Device(table(IPV6_ROUTES)) : device);
    } catch (IOException e) {
      throw new FsException(
          Errno.EINVAL, "cannot detect this machine's address (" + e + "): give --address", e);
    }
  }

  private static List<Candidate> candidates() throws IOException {
    Set<String> shortLived = shortLived(table(IPV6_ADDRESSES));
    List<Candidate> candidates = new ArrayList<>();
    for (NetworkInterface device : NetworkInterface.networkInterfaces().toList()) {
      if (device.isUp() && !device.isLoopback()) {
        device
            .inetAddresses()
            .filter(address -> !address.isLinkLocalAddress())
            .filter(address -> !shortLived.contains(HexFormat.of().formatHex(address.getAddress())))
            .forEach(address -> candidates.add(new Candidate(device.getName(), address)));
      }
    }
    return candidates;
  }

  /** The interface with the way to everywhere, by the kernel's table; null if there is none. */
  static @Nullable String defaultDevice(String routes) {
    return routes
        .lines()
        .map(line -> line.split("\\s+"))
        .filter(fields -> fields.length > 1 && fields[1].equals(ANYWHERE))
        .map(fields -> fields[0])
        .findFirst()
        .orElse(null);
  }

  /** As {@link #defaultDevice}: the prefix length is the second field, the interface the last. */
  static @Nullable String defaultIpv6Device(String routes) {
    return routes
        .lines()
        .map(line -> line.split("\\s+"))
        .filter(fields -> fields[1].equals("00"))
        .map(fields -> fields[fields.length - 1])
        .filter(device -> !device.equals("lo"))
        .findFirst()
        .orElse(null);
  }

  /**
   * Those addresses, in hex, of the kernel's table whose flags (the fifth field) say that they will
   * go.
   */
  static Set<String> shortLived(String addresses) {
    return addresses
        .lines()
        .map(line -> line.split("\\s+"))
        .filter(fields -> (HexFormat.fromHexDigits(fields[4]) & SHORT_LIVED) != 0)
        .map(fields -> fields[0])
        .collect(Collectors.toSet());
  }

  /** Empty on a kernel without IPv6. */
  private static String table(Path file) throws IOException {
    return Files.exists(file) ? Files.readString(file) : "";
  }

  static String choose(List<Candidate> candidates, @Nullable String defaultDevice) {
    List<Candidate> ipv4 =
        candidates.stream().filter(one -> one.address() instanceof Inet4Address).toList();
    List<Candidate> usual = ipv4.isEmpty() ? candidates : ipv4;
    List<Candidate> first =
        usual.size() == 1
            ? usual
            : usual.stream().filter(one -> one.device().equals(defaultDevice)).toList();
    if (first.size() == 1) {
      return text(first.getFirst());
    }
    String have =
        usual.isEmpty()
            ? "no address but loopback"
            : String.join(", ", usual.stream().map(OwnAddress::text).toList());
    throw new FsException(
        Errno.EINVAL,
        "this machine has "
            + have
            + ": choose the one to advertise with --address, or 'address:' in server.yaml");
  }

  private static String text(Candidate candidate) {
    return withoutZone(candidate.address().getHostAddress()).replaceFirst("(:0){2,}(:|$)", "::");
  }
}
