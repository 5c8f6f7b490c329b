package io.distfs.integration.harness;

import static org.awaitility.Awaitility.await;

import java.util.List;
import java.util.stream.Stream;

/**
 * A control group for one container, where no systemd runs that would make one: containers in one
 * group take each other's services for their own. Immutable.
 */
record OwnControlGroup(String name) {
  /** Where systemd keeps track of processes, in either layout; below the group of the caller. */
  private static final String EACH =
      """
      [ -d /run/systemd/system ] || for tree in /sys/fs/cgroup{,/unified,/systemd}; do
        [ -e $tree/cgroup.procs ] || continue
        case $tree in */systemd) line=:name=systemd: ;; *) line=^0:: ;; esac
        group=$tree$(grep "$line" /proc/self/cgroup | cut -d: -f3)/$0
      """;

  /** A command that runs in it. */
  List<String> command(List<String> words) {
    String script =
        EACH + "mkdir -p \"$group\"; echo $$ >\"$group/cgroup.procs\"; done; exec \"$@\"";
    return Stream.concat(Stream.of("bash", "-ec", script, name), words.stream()).toList();
  }

  /** Removes it, as soon as its processes have ended. */
  void remove() {
    String script = EACH + "[ ! -d \"$group\" ] || find \"$group\" -depth -type d -delete; done";
    await().atMost(Shell.LIMIT).untilAsserted(() -> Shell.ok(List.of("bash", "-ec", script, name)));
  }
}
