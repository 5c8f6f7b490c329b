package io.distfs.shared.key;

import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.file.DirectoryTree;
import io.distfs.shared.file.DurableFile;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * The key pair of a server, or of a machine that mounts, with the certificate TLS wants around it:
 * a PKCS#12 file that only its owner can read. Immutable.
 *
 * @param id by which the cluster knows it
 */
public record NodeKey(KeyId id, PrivateKey key, X509Certificate certificate) {
  private static final String ALIAS = "distfs";

  /** PKCS#12 wants one. What protects the key is that nobody else can read the file. */
  private static final String PASSWORD = "distfs";

  /**
   * Rounds of hashing make a password hard to guess. This one is no secret, and 10,000 of them for
   * each part would have every command that reads the key wait for half a second.
   */
  private static final List<String> ONE_ROUND =
      Stream.of("keyPbe", "certPbe", "mac")
          .map(part -> "-J-Dkeystore.pkcs12." + part + "IterationCount=1")
          .toList();

  /** It takes a second; busy machines need more. */
  private static final long MAKE_SECONDS_MAX = 60;

  private static final Set<PosixFilePermission> OWNER_ONLY =
      PosixFilePermissions.fromString("rw-------");

  /**
   * Reads a key, or makes one where there is none. Several processes may do so at once: all get the
   * same.
   *
   * @throws FsException EIO, EACCES or EINVAL with the file's name
   */
  public static NodeKey loadOrMake(Path file) {
    if (!Files.exists(file)) {
      make(file);
    }
    return load(file);
  }

  /**
   * Reads a key.
   *
   * @throws FsException ENOENT, EACCES if others could read it, EINVAL if it is none, EIO
   */
  public static NodeKey load(Path file) {
    byte[] content;
    try {
      requireOwnerOnly(file);
      content = Files.readAllBytes(file);
    } catch (IOException e) {
      Errno errno = Files.exists(file) ? Errno.EIO : Errno.ENOENT;
      throw new FsException(errno, "cannot read the key " + file + ": " + e, e);
    }
    try {
      KeyStore store = KeyStore.getInstance("PKCS12");
      store.load(new ByteArrayInputStream(content), PASSWORD.toCharArray());
      if (store.getKey(ALIAS, PASSWORD.toCharArray()) instanceof PrivateKey key
          && store.getCertificate(ALIAS) instanceof X509Certificate certificate) {
        return new NodeKey(KeyId.of(certificate.getPublicKey()), key, certificate);
      }
      throw new FsException(Errno.EINVAL, file + " is not a DistFS key file");
    } catch (GeneralSecurityException | IOException e) { // IOException: of what it holds
      throw new FsException(Errno.EINVAL, file + " is not a key file: " + e, e);
    }
  }

  private static void requireOwnerOnly(Path file) throws IOException {
    Set<PosixFilePermission> permissions = Files.getPosixFilePermissions(file);
    if (!OWNER_ONLY.containsAll(permissions)) {
      throw new FsException(
          Errno.EACCES,
          ("%s is accessible to other users (%s): run 'chmod 600 %1$s', and replace the"
                  + " key if it may have leaked")
              .formatted(file, PosixFilePermissions.toString(permissions)));
    }
  }

  private static void make(Path file) {
    try {
      Path folder = file.toAbsolutePath().getParent();
      if (folder == null) {
        throw new FsException(Errno.EINVAL, "no key file: " + file);
      }
      Files.createDirectories(folder);
      Path workshop = // which nobody else can enter: keytool's files are for all to read
          Files.createTempDirectory(
              folder,
              ".key",
              PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
      try {
        Path made = workshop.resolve("key.p12");
        runKeytool(made, "-validity", "36500");
        Files.setPosixFilePermissions(made, OWNER_ONLY);
        DurableFile.force(made);
        Files.createLink(file, made); // fails where another process was first
        DurableFile.forceName(file);
      } catch (FileAlreadyExistsException _) {
        return; // its key is as good
      } finally {
        DirectoryTree.delete(workshop);
      }
    } catch (IOException e) {
      throw new FsException(Errno.EIO, "cannot create the key " + file + ": " + e, e);
    }
  }

  /** The JDK makes certificates by this program only; it is in every runtime. */
  static void runKeytool(Path file, String... dates) throws IOException {
    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "keytool").toString());
    command.addAll(ONE_ROUND);
    command.add("-J-XX:TieredStopAtLevel=1"); // it ends before optimizing pays
    command.addAll(
        List.of(
            "-genkeypair",
            "-alias",
            ALIAS,
            "-keyalg",
            "EC",
            "-groupname",
            "secp256r1",
            "-dname",
            "CN=distfs",
            "-storetype",
            "PKCS12",
            "-keystore",
            file.toString(),
            "-storepass",
            PASSWORD));
    command.addAll(List.of(dates));
    Path output = file.resolveSibling("output");
    Process keytool =
        new ProcessBuilder(command)
            .redirectErrorStream(true)
            .redirectOutput(output.toFile())
            .start();
    try {
      if (!keytool.waitFor(MAKE_SECONDS_MAX, TimeUnit.SECONDS) || keytool.exitValue() != 0) {
        throw new IOException(
            "keytool failed: " + Files.readString(output, StandardCharsets.UTF_8).strip());
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IOException("interrupted while keytool made the key", e);
    } finally {
      keytool.destroyForcibly();
    }
  }

  /** Which key; never its private half. */
  @Override
  public String toString() {
    return "key " + id;
  }
}
