package io.distfs.server.setup;

import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.error.Reasons;
import io.distfs.shared.file.DurableFile;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.UserPrincipal;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The server as a service of systemd. Stateless. */
public final class Unit {
  private static final String NAME = "distfs-server";
  private static final Path SYSTEMD = Path.of("/run/systemd/system");

  private Unit() {}

  /**
   * Has the service run now and after each boot; comes back when it answers.
   *
   * @param anew whether a running one has to read its configuration again
   * @throws FsException EOPNOTSUPP where there is no such service, EIO if it does not start
   */
  public static void run(boolean anew) {
    if (!isInstalled()) {
      throw new FsException(
          Errno.EOPNOTSUPP,
          "the systemd service distfs-server is not available: add --no-start, and run"
              + " 'distfs-server --config FILE' yourself");
    }
    Answer enabled = run(List.of("enable", NAME));
    Answer started = run(List.of(anew ? "restart" : "start", NAME));
    if (enabled.code() != 0 || started.code() != 0) {
      throw new FsException(
          Errno.EIO,
          "the service does not start; 'journalctl -u distfs-server' says why: "
              + (enabled.text() + " " + started.text()).strip());
    }
  }

  private static boolean isInstalled() {
    return Files.isDirectory(SYSTEMD) && run(List.of("cat", NAME)).code() == 0;
  }

  /** The account that the service runs as; null without the service, or if it names none. */
  public static @Nullable UserPrincipal account() {
    String name =
        isInstalled()
            ? run(List.of("show", "--property=User", "--value", NAME)).text().strip()
            : "";
    try {
      return name.isEmpty()
          ? null
          : SYSTEMD.getFileSystem().getUserPrincipalLookupService().lookupPrincipalByName(name);
    } catch (IOException e) {
      throw new FsException(Errno.EINVAL, "the service's account '" + name + "' does not exist", e);
    }
  }

  /** Writes a drop-in if the service is installed; returns whether that needs a restart for it. */
  public static boolean writeDropIn(Path file, String text) {
    try {
      if (!isInstalled() || (Files.exists(file) && Files.readString(file).equals(text))) {
        return false;
      }
      Files.createDirectories(file.getParent());
      DurableFile.replace(file, text.getBytes(StandardCharsets.UTF_8));
    } catch (IOException e) {
      throw new FsException(
          Errno.EIO, "cannot write " + file + ": " + Reasons.of(e) + "; run this as root", e);
    }
    Answer reloaded = run(List.of("daemon-reload"));
    if (reloaded.code() != 0) {
      throw new FsException(
          Errno.EIO, "'systemctl daemon-reload' failed: " + reloaded.text().strip());
    }
    return true;
  }

  /** Ends the service if it runs. */
  public static void stop() {
    if (Files.isDirectory(SYSTEMD)) {
      Answer _ = run(List.of("stop", NAME)); // one that does not run, or is not there, is no fault
    }
  }

  private record Answer(int code, String text) {}

  /** Without a limit of its own: the unit has one, and a start may read a terabyte's tables. */
  private static Answer run(List<String> words) {
    List<String> command = new ArrayList<>(List.of("systemctl", "--quiet"));
    command.addAll(words);
    try {
      Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
      process.getOutputStream().close();
      String text = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
      return new Answer(process.waitFor(), text);
    } catch (IOException e) {
      throw new FsException(Errno.EIO, "cannot run systemctl: " + e.getMessage(), e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new FsException(Errno.EINTR, "interrupted while the service starts", e);
    }
  }
}
