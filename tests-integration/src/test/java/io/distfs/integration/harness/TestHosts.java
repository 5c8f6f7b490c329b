package io.distfs.integration.harness;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

/**
 * Machines of a test: each has a network of its own with one address, and a cable to one switch.
 * They share folders and mounts with the test. Needs root. Not thread-safe.
 */
public final class TestHosts implements AutoCloseable {
  private static final String NETWORK = "10.77.0.";
  private static final int FIRST = 11;
  private static final int FIRST_ADDED = 100;
  private static final int OF_TEST = 10;
  private static final String SWITCH = "switch";

  private final String name;
  private final List<Host> hosts = new ArrayList<>();

  private boolean isSelfConnected;

  private TestHosts(String name) {
    this.name = name;
  }

  /** One machine. */
  public record Host(String namespace, String address) {
    /** A command as typed there. */
    public List<String> command(List<String> words) {
      List<String> command = new ArrayList<>(List.of("nsenter", "--net=/run/netns/" + namespace));
      command.addAll(words);
      return command;
    }

    /** Runs a command there; its output, fails if it does. */
    public String ok(String... words) {
      return Shell.ok(command(List.of(words)));
    }
  }

  /** So many machines that reach each other. */
  public static TestHosts make(int count) {
    TestHosts made = new TestHosts("distfs-" + ProcessHandle.current().pid() + "-");
    try {
      made.namespace(SWITCH);
      made.in(SWITCH, "ip link add wires type bridge && ip link set wires up");
      for (int i = 0; i < count; i++) {
        made.hosts.add(made.connected(i));
      }
      return made;
    } catch (RuntimeException | Error e) {
      made.close();
      throw e;
    }
  }

  private Host connected(int index) {
    String host = "host" + index;
    String address = NETWORK + (FIRST + index);
    namespace(host);
    in(
        SWITCH,
        """
        ip link add %1$s type veth peer name eth0 netns '%2$s%1$s'
        ip link set %1$s master wires up
        """
            .formatted(host, name));
    in(host, "ip addr add %s/24 dev eth0 && ip link set eth0 up".formatted(address));
    return new Host(name + host, address);
  }

  private void namespace(String of) {
    Shell.bash("ip netns add '%1$s%2$s' && ip -n '%1$s%2$s' link set lo up".formatted(name, of));
  }

  private void in(String namespace, String script) {
    Shell.bash(
        "nsenter --net='/run/netns/%s%s' bash -euc '%s'"
            .formatted(name, namespace, script.replace("'", "'\\''")));
  }

  /** Gives the machine of that index so many more addresses, 150 at most. For one machine only. */
  public List<String> addAddresses(int index, int count) {
    List<String> more =
        IntStream.range(0, count).mapToObj(i -> NETWORK + (FIRST_ADDED + i)).toList();
    in(
        "host" + index,
        "for each in %s; do ip addr add $each/24 dev eth0; done".formatted(String.join(" ", more)));
    return more;
  }

  /**
   * Connects the caller's own network namespace to the switch. Only for a program run by {@link
   * OwnMachine}.
   *
   * @return the caller's address
   */
  public String connectSelf() {
    String address = NETWORK + OF_TEST;
    Shell.bash(
        """
        ip link set lo up
        ip link add uplink type veth peer name tester netns '%1$s'
        ip -n '%1$s' link set tester master wires up
        ip addr add %2$s/24 dev uplink
        ip link set uplink up
        """
            .formatted(name + SWITCH, address));
    isSelfConnected = true;
    return address;
  }

  /** Sets the largest frame that the switch passes to and from a machine. */
  public void setPortMtu(int index, int bytes) {
    in(SWITCH, "ip link set host%d mtu %d".formatted(index, bytes));
  }

  /** The machine of that index, from 0. */
  public Host host(int index) {
    return hosts.get(index);
  }

  @Override
  public void close() {
    if (isSelfConnected) { // at once: the kernel removes a namespace's devices only later
      Shell.bash("ip link del uplink");
    }
    Shell.bash(
        "for each in $(ip netns list | cut -d' ' -f1 | grep '^%s'); do ip netns del \"$each\"; done"
            .formatted(name));
  }
}
