package io.distfs.server.setup;

import io.distfs.shared.config.YamlEditor;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.error.Reasons;
import io.distfs.shared.file.DurableFile;
import io.distfs.shared.libc.Accounts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFileAttributes;
import java.util.Map;

/** Completes a configuration file: what people wrote there stays as it is. Stateless. */
public final class SettingsFile {
  /** As the kernel's limit. */
  private static final int LINKS_MAX = 40;

  private SettingsFile() {}

  /**
   * Adds keys at the end of a file, or makes it.
   *
   * @param wanted keys the file does not have, or with another value, and their values
   * @return whether the file has changed
   */
  public static boolean complete(Path path, Map<String, String> wanted) {
    if (wanted.isEmpty()) {
      return false;
    }
    YamlEditor editor = new YamlEditor(wanted, "Written by 'distfs-server'.");
    try {
      Path file = target(path);
      boolean isThere = Files.exists(file);
      byte[] before = isThere ? Files.readAllBytes(file) : new byte[0];
      Path folder = file.toAbsolutePath().getParent();
      if (folder != null) {
        Files.createDirectories(folder);
      }
      var rights = isThere ? Files.readAttributes(file, PosixFileAttributes.class) : null;
      DurableFile.replace(file, editor.edit(path, before));
      if (rights != null) {
        restore(file, rights);
      }
      return true;
    } catch (IOException e) {
      throw new FsException(
          Errno.EIO, "cannot write " + path + ": " + Reasons.of(e) + "; " + editor.remedy(), e);
    }
  }

  /** The service may read the file by its owner or group only. Nobody but root gives files away. */
  private static void restore(Path file, PosixFileAttributes rights) throws IOException {
    if (Accounts.own() == Accounts.ROOT) {
      Files.setOwner(file, rights.owner());
      Files.setAttribute(file, "posix:group", rights.group());
    }
    Files.setPosixFilePermissions(file, rights.permissions());
  }

  /** The file behind symbolic links, which need not exist. A rename would replace the link. */
  private static Path target(Path path) throws IOException {
    Path target = path;
    for (int links = 0; Files.isSymbolicLink(target); links++) {
      if (links == LINKS_MAX) {
        throw new IOException("too many levels of symbolic links");
      }
      target = target.resolveSibling(Files.readSymbolicLink(target));
    }
    return target;
  }
}
