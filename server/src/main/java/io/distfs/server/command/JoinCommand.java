package io.distfs.server.command;

import io.distfs.server.assembly.ServerSettings;
import io.distfs.server.setup.Entry;
import io.distfs.server.setup.Joining;
import io.distfs.server.setup.ServerBeside;
import io.distfs.server.setup.Unit;
import io.distfs.shared.config.TimeSpan;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.id.ServerId;
import io.distfs.shared.key.Token;
import io.distfs.shared.runtime.RetryPolicy;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code distfs-server join}: one more server of a cluster, in one command. */
@Command(
    name = "join",
    description = {
      "Add this machine to a cluster as a server.",
      "Needs a token from 'distfs token server'. Safe to repeat."
    },
    mixinStandardHelpOptions = true)
final class JoinCommand implements Callable<Integer> {
  /** Another server may be about to lead. */
  private static final Duration WAIT_USUAL = Duration.ofSeconds(10);

  @Spec private @Nullable CommandSpec spec;

  @Mixin private MachineOptions machine = new MachineOptions();

  @Option(
      names = "--token-file",
      paramLabel = "FILE",
      description =
          "File with the token; - is standard input. Default: prompt, unless a server of"
              + " the cluster runs at 127.0.0.1:7400.")
  private @Nullable String tokenFile;

  @Option(
      names = "--wait",
      paramLabel = "TIME",
      description = "How long to wait for the token file and the servers, such as 10m.")
  private @Nullable String wait;

  @Option(
      names = "--replace",
      paramLabel = "N",
      description = "Replace the permanently lost server N, and adopt the blocks on its disks.")
  private @Nullable Integer replace;

  @Option(
      names = "--lost",
      description = "Give up data whose only replica was on the replaced server.")
  private boolean lost;

  @Override
  public Integer call() throws InterruptedException {
    Duration limit = wait == null ? WAIT_USUAL : TimeSpan.parse(wait);
    if (limit == null) {
      throw new FsException(Errno.EINVAL, "--wait " + wait + ": want a time, such as 10m");
    }
    MachineOptions.Machine made = machine.prepare();
    made.disks().warnings().forEach(warning -> say("Warning: " + warning + "."));
    ServerSettings settings = made.settings();
    ServerId replaces = replace == null ? null : ServerId.typed(replace);
    Joining joining =
        new Joining(
            settings.data(),
            settings.listen(),
            settings.here(),
            settings.address(),
            replaces,
            lost,
            made.disks().labelledOwner());
    boolean joins = join(joining, System.nanoTime() + limit.toNanos());
    if (joins) {
      made.disks().inherit().forEach(this::sayAdopted);
      made.disks().setAsideFormer().forEach(former -> sayWhereFormerIs("a disk", former));
    }
    if (replaces != null) {
      Arrival.requireReplaced(settings, replaces);
    }
    if (joins && lost) {
      say(
          "Data whose only replica was on the replaced server is lost; 'distfs verify'"
              + " lists the files.");
    }
    if (!machine.isNotToStart()) {
      Unit.run(joins || made.isChanged());
    }
    String arrival = Arrival.text(settings, replaces);
    say(arrival == null ? made.toRun() : arrival);
    return ExitCodes.OK;
  }

  private static RetryPolicy whileDown(long untilNanos) {
    return RetryPolicy.whileDown(Duration.ofNanos(untilNanos - System.nanoTime()));
  }

  /** Returns whether there was anything to do. */
  private boolean join(Joining joining, long until) throws InterruptedException {
    GivenToken given = new GivenToken(tokenFile);
    if (joining.isMember()) {
      Token token = given.atHand();
      if (token == null || joining.knows(token)) {
        return false;
      }
    }
    Entry beside = tokenFile == null ? ServerBeside.find(joining.here()) : null;
    Entry entry =
        beside == null ? Entry.by(given.await(wait == null ? System.nanoTime() : until)) : beside;
    if (!whileDown(until).call(() -> joining.isNeeded(entry))) {
      return false;
    }
    if (!machine.isNotToStart()) {
      Unit.stop(); // it may have the port
    }
    ServerId _ =
        whileDown(until)
            .call(
                () -> joining.by(entry, former -> sayWhereFormerIs("the data directory", former)));
    return true;
  }

  private void sayAdopted(Path disk) {
    say(
        "Disk "
            + disk
            + " holds blocks of the replaced server. The new server verifies and adopts those"
            + " that are still needed, and frees the others.");
  }

  private void sayWhereFormerIs(String what, Path former) {
    say(
        "The previous contents of "
            + what
            + " are now in "
            + former
            + ". Delete it once 'distfs status' says that every block has its copies.");
  }

  private void say(String what) {
    if (spec != null) {
      spec.commandLine().getOut().println(what);
      spec.commandLine().getOut().flush();
    }
  }
}
