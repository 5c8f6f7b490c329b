package io.distfs.client.machine;

import io.distfs.shared.cluster.HostPort;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.key.KeyId;
import io.distfs.shared.key.Token;
import io.distfs.shared.message.EnrolReply;
import io.distfs.shared.message.EnrolRequest;
import io.distfs.shared.transport.ClientTls;
import io.distfs.shared.transport.TokenCall;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Has a cluster take this machine's key, by a token that somebody shows. Stateless. */
public final class Enrolment {
  private Enrolment() {}

  /**
   * Comes back when the servers know this machine; asks for a token only where they do not, and no
   * server of this machine vouches for it. Where none answers, whoever uses them is left to wait
   * and to say so.
   *
   * @param token the text somebody has, asked for once at most
   * @throws FsException EINVAL for what is no token, EACCES with why it is not taken, EHOSTDOWN if
   *     none of the token's servers answers
   */
  public static void ensure(Machine machine, List<HostPort> servers, Supplier<String> token) {
    if (!machine.comesInHere() && (machine.known().isEmpty() || needsToken(machine, servers))) {
      Token given = Token.parse(token.get());
      requireRemote(given, servers);
      show(machine, given);
    }
  }

  /**
   * Has the cluster compare a token with the rights that this machine's key has already.
   *
   * @return a warning; null if they agree
   * @throws FsException EACCES if a scope differs; EHOSTDOWN if no server responds
   */
  public static @Nullable String compare(Machine machine, List<HostPort> servers, Token token) {
    requireRemote(token, servers);
    List<HostPort> remote =
        machine.withLearned(servers).stream()
            .filter(server -> !ServersHere.isHere(server))
            .toList();
    if (remote.isEmpty() || token.role() != Token.Role.MOUNT) {
      return null;
    }
    if (token.servers().stream().noneMatch(named -> machine.known().hasServer(named::has))) {
      String foreign = "the token names no server that this machine knows";
      if (token.isScoped()) {
        throw new FsException(
            Errno.EACCES, foreign + "; create a new one with 'distfs token mount'");
      }
      return foreign + "; mounting with this machine's key";
    }
    return TokenCall.showAgain(machine.tls(), remote, EnrolRequest.of(token, Machine.hostName()))
        .warning();
  }

  /** Whether remote servers refuse this machine's key, or it has no reason to trust theirs. */
  private static boolean needsToken(Machine machine, List<HostPort> servers) {
    List<HostPort> remote = servers.stream().filter(server -> !ServersHere.isHere(server)).toList();
    ClientTls tls = machine.tls();
    Set<KeyId> met = ConcurrentHashMap.newKeySet();
    ClientTls recording =
        new ClientTls(
            tls.own(),
            key -> {
              met.add(key);
              return tls.isServer().test(key);
            });
    if (TokenCall.isNeeded(recording, remote)) {
      return true;
    }
    if (met.isEmpty()) {
      return TokenCall.isNeeded(
          tls,
          machine.withLearned(remote).stream().filter(server -> !remote.contains(server)).toList());
    }
    return met.stream().noneMatch(machine.known()::isServer) && !machine.hasDiscoveredServer();
  }

  private static void requireRemote(Token token, List<HostPort> servers) {
    if (token.isScoped() && servers.stream().anyMatch(ServersHere::isHere)) {
      throw new FsException(
          Errno.EACCES,
          "a scoped token cannot confine a mount of a server on this machine, where no key counts; mount without the token here, or, if this mount then asks for one, create it with 'distfs token mount --admin'");
    }
  }

  private static void show(Machine machine, Token token) {
    if (token.role() != Token.Role.MOUNT) {
      throw new FsException(
          Errno.EINVAL, "this token is for a server; 'distfs token mount' creates one for mounts");
    }
    EnrolReply welcome =
        TokenCall.show(
            machine.key(), machine.trust(), token, EnrolRequest.of(token, Machine.hostName()));
    machine.known().learn(welcome.cluster(), welcome.servers());
  }
}
