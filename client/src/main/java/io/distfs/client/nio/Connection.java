package io.distfs.client.nio;

import io.distfs.client.machine.Enrolment;
import io.distfs.client.machine.Machine;
import io.distfs.client.vfs.ClientSettings;
import io.distfs.client.vfs.DistfsClient;
import io.distfs.client.vfs.Vfs;
import io.distfs.shared.cluster.HostPort;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.key.Token;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Connects a client as a URI and an environment say. Stateless. */
final class Connection {
  private static final Logger LOG = LoggerFactory.getLogger(Connection.class);
  private static final String SERVERS = "servers";
  private static final String KEY_FILE = "key-file";
  private static final String TOKEN = "token";
  private static final List<String> KEYS = List.of(SERVERS, KEY_FILE, TOKEN);

  private Connection() {}

  /** Write-behind stays off: no daemon outlives the program to deliver what it has acknowledged. */
  static Vfs open(HostPort first, Map<String, ?> environment) throws IOException {
    for (String key : environment.keySet()) {
      if (!KEYS.contains(key)) {
        throw new IllegalArgumentException(
            "unknown key '" + key + "' in the environment; the keys are " + KEYS);
      }
    }
    try {
      List<HostPort> servers =
          Stream.concat(Stream.of(first), further(environment.get(SERVERS))).distinct().toList();
      Machine machine =
          new Machine(
              keyFile(environment.get(KEY_FILE)), servers, ClientSettings.SERVER_USER_DEFAULT);
      enrol(machine, servers, environment.get(TOKEN));
      String name = Machine.hostName() + ":java-" + ProcessHandle.current().pid();
      return DistfsClient.connect(
          ClientSettings.defaults(servers, name).withMachine(machine).withWriteBehind(false));
    } catch (FsException e) {
      if (e.errno() == Errno.EINVAL) {
        throw new IllegalArgumentException(e.detail(), e);
      }
      throw Failures.of(e, first.toString(), null);
    }
  }

  private static Stream<HostPort> further(@Nullable Object servers) {
    return switch (servers) {
      case null -> Stream.empty();
      case String list -> HostPort.parseAll(list).stream();
      case Collection<?> each ->
          each.stream().map(server -> HostPort.parse(String.valueOf(server)));
      default -> throw new IllegalArgumentException(SERVERS + " must be a String or a Collection");
    };
  }

  private static Path keyFile(@Nullable Object file) {
    return switch (file) {
      case null -> Machine.usualKey();
      case Path path -> path;
      case String path -> Path.of(path);
      default -> throw new IllegalArgumentException(KEY_FILE + " must be a Path or a String");
    };
  }

  /** A token that would give other rights than the key has must not be ignored silently. */
  private static void enrol(Machine machine, List<HostPort> servers, @Nullable Object token) {
    if (token == null) {
      return;
    }
    if (!(token instanceof String text)) {
      throw new IllegalArgumentException(TOKEN + " must be a String");
    }
    Token parsed = Token.parse(text);
    var isUsed = new AtomicBoolean();
    Enrolment.ensure(
        machine,
        servers,
        () -> {
          isUsed.set(true);
          return text;
        });
    String warning = isUsed.get() ? null : Enrolment.compare(machine, servers, parsed);
    if (warning != null) {
      LOG.warn("{}", warning);
    }
  }
}
