package io.distfs.cli.command;

import io.distfs.shared.error.FsException;
import io.distfs.shared.fs.Credentials;
import io.distfs.shared.fs.FileName;
import io.distfs.shared.inspect.Printable;
import io.distfs.shared.key.Right;
import io.distfs.shared.key.UserMapping;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** The options of {@code distfs token mount} that decide the rights of its keys. */
final class ScopeOptions {
  private static final Pattern USER = Pattern.compile("\\d{1,10}:\\d{1,10}(,\\d{1,10})*");

  /** The greatest ID means "no change" to chown(2). */
  private static final long ID_MAX = 0xFFFF_FFFEL;

  @Spec(Spec.Target.MIXEE)
  private CommandSpec command = CommandSpec.create();

  @Option(
      names = "--path",
      paramLabel = "DIR",
      description =
          "Confine the clients to this directory, given from the filesystem's root (default: /).")
  private @Nullable String path;

  @Option(
      names = "--allow",
      paramLabel = "RIGHT",
      split = ",",
      completionCandidates = RightWords.class,
      description = "Permit, within the directory: ${COMPLETION-CANDIDATES}.")
  private List<String> rights = new ArrayList<>();

  @Option(
      names = "--squash-root",
      description = "Root on the clients acts as user and group 65534.")
  private boolean squashesRoot;

  @Option(
      names = "--user",
      paramLabel = "UID:GID[,GID...]",
      description = "Everybody on the clients acts as this user, with these groups.")
  private @Nullable String user;

  @Option(
      names = "--admin",
      description = "Give all rights: also snapshots, settings, quotas and inspecting the cluster.")
  private boolean isAdmin;

  /** For completion and help. */
  static final class RightWords implements Iterable<String> {
    @Override
    public Iterator<String> iterator() {
      return Stream.of(Right.values()).map(Right::word).iterator();
    }
  }

  /** A scope whose directory is not looked up yet. */
  record Wish(List<FileName> path, Set<Right> rights, UserMapping mapping) {
    String directory() {
      return path.stream().map(FileName::toString).collect(Collectors.joining("/", "/", ""));
    }
  }

  /** Null for keys without a scope: --admin, or --read-only alone. Throws a ParameterException. */
  @Nullable Wish wish(boolean isReadOnly) {
    boolean isConfined =
        path != null
            || command.commandLine().getParseResult().hasMatchedOption("--allow")
            || squashesRoot
            || user != null;
    if (isAdmin && (isConfined || isReadOnly)) {
      throw usage(
          "--admin cannot be combined with --path, --allow, --squash-root, --user or --read-only");
    }
    if (isAdmin || (isReadOnly && !isConfined)) {
      return null;
    }
    if (isReadOnly && !rights.isEmpty()) {
      throw usage("--allow cannot be combined with --read-only");
    }
    return new Wish(
        names(path == null ? "/" : path),
        rights.stream().map(this::right).collect(Collectors.toSet()),
        mapping());
  }

  private List<FileName> names(String directory) {
    List<String> names =
        Stream.of(directory.split("/", -1))
            .filter(name -> !name.isEmpty() && !name.equals("."))
            .toList();
    if (directory.isEmpty() || names.contains("..")) { // an unset variable must not mean everything
      throw usage("--path must name a directory from the filesystem's root, without '..'");
    }
    try {
      return names.stream().map(FileName::of).toList();
    } catch (FsException e) {
      throw usage("Invalid --path: " + e.detail());
    }
  }

  private Right right(String word) {
    return Stream.of(Right.values())
        .filter(right -> right.word().equals(word.strip()))
        .findAny()
        .orElseThrow(
            () ->
                usage(
                    "Unknown right '"
                        + Printable.of(word)
                        + "': want "
                        + String.join(", ", new RightWords())));
  }

  private UserMapping mapping() {
    if (user == null) {
      return squashesRoot ? new UserMapping.SquashRoot() : UserMapping.none();
    }
    if (squashesRoot) {
      throw usage("--squash-root cannot be combined with --user");
    }
    List<Long> ids =
        USER.matcher(user).matches()
            ? Stream.of(user.split("[:,]", -1)).map(Long::valueOf).toList()
            : List.of();
    if (ids.isEmpty() || ids.stream().anyMatch(id -> id > ID_MAX)) {
      throw usage(
          "Invalid --user '"
              + Printable.of(user)
              + "': want numbers, such as 1000:1000 or 1000:1000,27");
    }
    List<Integer> bits = ids.stream().map(Long::intValue).toList();
    try {
      return new UserMapping.User(
          new Credentials(bits.get(0), bits.get(1), bits.stream().skip(2).distinct().toList()));
    } catch (IllegalArgumentException e) {
      throw usage("Invalid --user: " + e.getMessage());
    }
  }

  private ParameterException usage(String message) {
    return new ParameterException(command.commandLine(), message);
  }
}
