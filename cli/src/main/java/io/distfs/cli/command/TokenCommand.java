package io.distfs.cli.command;

import io.distfs.cli.view.TokenView;
import io.distfs.client.admin.AccessClient;
import io.distfs.shared.config.TimeSpan;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.input.Terminal;
import io.distfs.shared.key.Scope;
import io.distfs.shared.key.Token;
import io.distfs.shared.message.AdminRequest;
import io.distfs.shared.message.IssuedToken;
import java.io.IOException;
import java.time.Duration;
import java.time.ZoneId;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.function.Function;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code distfs token}: what lets further machines in. */
@Command(
    name = "token",
    mixinStandardHelpOptions = true,
    description = {
      "Manage the tokens that admit new clients and servers.",
      "Run this on a server, as root or the server's user. A token is a secret, and is"
          + " shown only once."
    },
    subcommands = {
      TokenCommand.Mount.class,
      TokenCommand.Server.class,
      TokenCommand.ListAll.class,
      TokenCommand.Revoke.class
    })
final class TokenCommand implements Runnable {
  @Spec private CommandSpec command = CommandSpec.create();

  @Override
  public void run() {
    throw new ParameterException(
        command.commandLine(), "Missing subcommand: mount, server, list or revoke");
  }

  /** How long a token is good for, and how often. */
  static final class Limits {
    @Spec(Spec.Target.MIXEE)
    private CommandSpec command = CommandSpec.create();

    @Option(
        names = "--valid",
        paramLabel = "TIME",
        description = "Validity, such as 30m, 12h or 30d (default: 1h).")
    private String valid = "1h";

    @Option(
        names = "--uses",
        paramLabel = "N",
        description = "Number of machines that may use it (default: unlimited).")
    private int uses = IssuedToken.ANY_NUMBER;

    AdminRequest.MakeToken request(Token.Role role) {
      Duration span = TimeSpan.parse(valid);
      if (span == null || span.toSeconds() < 1 || uses < 1) {
        throw new ParameterException(
            command.commandLine(),
            "--valid must be a time such as 30m, 12h or 30d, and --uses at least 1");
      }
      return new AdminRequest.MakeToken(role, span.toSeconds(), uses);
    }
  }

  /** {@code distfs token mount}. */
  @Command(
      name = "mount",
      mixinStandardHelpOptions = true,
      description = {
        "Print a new token for clients.",
        "The servers permit such a client file operations in DIR, and the rights of --allow. A machine that administers the cluster needs --admin."
      })
  static final class Mount implements Callable<Integer> {
    @Mixin private ClusterOptions options = new ClusterOptions();
    @Mixin private Limits limits = new Limits();

    @Mixin private ScopeOptions scope = new ScopeOptions();

    @Option(
        names = "--read-only",
        description = "The servers refuse every change from these clients.")
    private boolean readOnly;

    @Override
    public Integer call() throws IOException {
      AdminRequest.MakeToken plain =
          limits.request(readOnly ? Token.Role.READ_ONLY_MOUNT : Token.Role.MOUNT);
      ScopeOptions.Wish wish = scope.wish(readOnly);
      String use = "Paste this token at the prompt of 'distfs-mount'. ";
      if (wish == null) {
        return make(
            options,
            client -> client.newToken(plain),
            use
                + "Root on that machine gets"
                + (readOnly ? " read access to all files." : " all rights in this cluster."));
      }
      return make(
          options,
          client -> scoped(client, plain, wish),
          use + "That machine reaches the files in " + wish.directory() + ".");
    }

    private static Token scoped(
        AccessClient client, AdminRequest.MakeToken plain, ScopeOptions.Wish wish) {
      try {
        Scope scope = new Scope(client.directory(wish.path()), wish.rights(), wish.mapping());
        return client.newToken(
            new AdminRequest.MakeToken(plain.role(), plain.seconds(), plain.uses(), scope));
      } catch (FsException e) {
        boolean lacksScopes = e.errno() == Errno.EOPNOTSUPP || e.errno() == Errno.EBUSY;
        throw new FsException(
            e.errno(),
            "cannot create a token for "
                + wish.directory()
                + ": "
                + e.detail()
                + (lacksScopes ? ". Until then, --admin creates a token with all rights" : ""),
            e);
      }
    }
  }

  /** {@code distfs token server}. */
  @Command(
      name = "server",
      mixinStandardHelpOptions = true,
      description = "Print a new token for servers.")
  static final class Server implements Callable<Integer> {
    @Mixin private ClusterOptions options = new ClusterOptions();
    @Mixin private Limits limits = new Limits();

    @Override
    public Integer call() throws IOException {
      AdminRequest.MakeToken request = limits.request(Token.Role.SERVER);
      return make(
          options,
          client -> client.newToken(request),
          "Keep this token secret: it lets any machine become a server and read every" + " file.");
    }
  }

  /** What it is good for is for people, and never among what a script reads. */
  private static int make(
      ClusterOptions options, Function<AccessClient, Token> request, String purpose)
      throws IOException {
    try (AccessClient client = new AccessClient(options.servers())) {
      Token token = request.apply(client);
      if (Terminal.isErrors()) {
        options.tell(purpose);
      }
      options.print(
          () -> Map.of("number", token.number(), "token", token.text()), () -> token.text() + "\n");
      return ExitCodes.OK;
    }
  }

  /** {@code distfs token list}. */
  @Command(
      name = "list",
      mixinStandardHelpOptions = true,
      description = "List the tokens, without their secrets.")
  static final class ListAll implements Callable<Integer> {
    @Mixin private ClusterOptions options = new ClusterOptions();

    @Override
    public Integer call() throws IOException {
      try (AccessClient client = new AccessClient(options.servers())) {
        TokenView view =
            new TokenView(client.tokens(), client.scopes(true), ZoneId.systemDefault());
        options.print(view::json, view::text);
        return ExitCodes.OK;
      }
    }
  }

  /** {@code distfs token revoke}. */
  @Command(
      name = "revoke",
      mixinStandardHelpOptions = true,
      description = "Revoke a token. Keys registered with it stay valid: see 'distfs keys'.")
  static final class Revoke implements Callable<Integer> {
    @Mixin private ClusterOptions options = new ClusterOptions();

    @Parameters(paramLabel = "NUMBER", description = "Token number from 'distfs token list'.")
    private int number;

    @Override
    public Integer call() throws IOException {
      try (AccessClient client = new AccessClient(options.servers())) {
        client.revoke(number);
        options.print(() -> Map.of("revoked", number), () -> "Token " + number + " is revoked.\n");
        return ExitCodes.OK;
      }
    }
  }
}
