package io.distfs.mount.command;

import io.distfs.client.machine.Enrolment;
import io.distfs.client.machine.Machine;
import io.distfs.client.machine.ServersHere;
import io.distfs.mount.config.MountKeys;
import io.distfs.shared.cluster.HostPort;
import io.distfs.shared.config.Config;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.key.Token;
import io.distfs.shared.key.TokenInput;
import io.distfs.shared.runtime.RetryPolicy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Gets a token from whoever mounts, when the servers want one. Confined to the main thread. */
final class TokenSource {
  /** To the launcher, which has the terminal. */
  private static final String WANTED = "distfs-mount-wants-a-token";

  private final @Nullable Path file;
  private @Nullable String text;

  /**
   * @param file where the token is, or null to ask for it
   */
  TokenSource(@Nullable Path file) {
    this.file = file;
  }

  /**
   * Has the servers let this machine in, if they are on others and do not know it yet. Where all
   * are here that can wait until there is one elsewhere; by then nobody can ask for a token.
   *
   * @return whether it took a token
   * @param machine null if the only server is in this process
   * @param inBackground whether the launcher is to ask in place of this process
   * @throws FsException EACCES where there is no token, with what to do; as {@link
   *     Enrolment#ensure}, when the servers were waited for
   */
  boolean letIn(@Nullable Machine machine, Config config, boolean inBackground)
      throws InterruptedException {
    List<HostPort> servers = config.get(MountKeys.SERVERS);
    if (machine == null || (file == null && servers.stream().allMatch(ServersHere::isHere))) {
      return false;
    }
    boolean isNew =
        RetryPolicy.whileDown(config.get(MountKeys.WAIT))
            .call(
                () -> {
                  Enrolment.ensure(machine, servers, () -> token(inBackground));
                  return text != null;
                });
    if (!isNew) {
      compareUnused(machine, config);
    }
    return isNew;
  }

  /**
   * A token that would give other rights than the machine's key has must not be ignored silently.
   * Only a scoped one waits for servers.
   *
   * @throws FsException as {@link Enrolment#compare}
   */
  void compareUnused(@Nullable Machine machine, Config config) throws InterruptedException {
    Token token = machine == null ? null : unused();
    if (machine == null || token == null) {
      return;
    }
    List<HostPort> servers = config.get(MountKeys.SERVERS);
    try {
      RetryPolicy.whileDown(config.get(MountKeys.WAIT))
          .call(
              () -> Optional.ofNullable(Enrolment.compare(machine, servers, token)),
              (_, _) -> token.isScoped())
          .ifPresent(TokenSource::warn);
    } catch (FsException e) {
      if (token.isScoped() || e.errno() != Errno.EHOSTDOWN) {
        throw e;
      }
      warn("the token was not compared with this machine's key: " + e.detail());
    }
  }

  /**
   * The token that was given to a machine that needs none. Its file may have been deleted since.
   */
  private @Nullable Token unused() {
    if (file == null || !Files.exists(file)) {
      return null;
    }
    try {
      return TokenInput.read(file);
    } catch (FsException e) {
      if (Files.isRegularFile(file)) { // a pipe is empty when the daemon reads it a second time
        warn(e.detail() + "; mounting with this machine's key");
      }
      return null;
    }
  }

  private static void warn(String line) {
    System.err.println("distfs-mount: warning: " + line);
  }

  /** Read once: standard input has it once only. */
  private String token(boolean inBackground) {
    String known = text;
    if (known == null) {
      known = (file == null ? ask(inBackground) : TokenInput.read(file)).text();
      text = known;
    }
    return known;
  }

  private static Token ask(boolean inBackground) {
    if (inBackground) {
      System.out.println(WANTED);
    }
    Token typed = TokenInput.ask();
    if (typed == null) {
      throw new FsException(
          Errno.EACCES,
          "this machine is not authorized yet: run 'distfs token mount' on a server,"
              + " and pass the token with --token-file FILE");
    }
    return typed;
  }
}
