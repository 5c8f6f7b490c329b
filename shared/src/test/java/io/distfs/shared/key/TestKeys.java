package io.distfs.shared.key;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** Keys for tests, each made once for a JVM: that takes a second. Thread-safe. */
public final class TestKeys {
  private static final Map<String, NodeKey> MADE = new ConcurrentHashMap<>();

  private TestKeys() {}

  /** The key of that name, the same each time. */
  public static NodeKey of(String name) {
    return MADE.computeIfAbsent(name, _ -> make("-validity", "100"));
  }

  /** One whose certificate has expired. */
  public static NodeKey expired() {
    return MADE.computeIfAbsent("expired", _ -> make("-startdate", "-10d", "-validity", "1"));
  }

  private static NodeKey make(String... dates) {
    try {
      Path folder = Files.createTempDirectory("distfs-test-key");
      Path file = folder.resolve("key.p12");
      List<String> command =
          new ArrayList<>(
              List.of(
                  Path.of(System.getProperty("java.home"), "bin", "keytool").toString(),
                  "-J-XX:TieredStopAtLevel=1",
                  "-J-Dkeystore.pkcs12.keyPbeIterationCount=1",
                  "-J-Dkeystore.pkcs12.certPbeIterationCount=1",
                  "-J-Dkeystore.pkcs12.macIterationCount=1",
                  "-genkeypair",
                  "-alias",
                  "distfs",
                  "-keyalg",
                  "EC",
                  "-groupname",
                  "secp256r1",
                  "-dname",
                  "CN=test",
                  "-keystore",
                  file.toString(),
                  "-storepass",
                  "distfs"));
      command.addAll(List.of(dates));
      Process keytool =
          new ProcessBuilder(command)
              .redirectErrorStream(true)
              .redirectOutput(ProcessBuilder.Redirect.DISCARD)
              .start();
      assertThat(keytool.waitFor()).isZero();
      Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-------"));
      NodeKey key = NodeKey.load(file);
      Files.delete(file);
      Files.delete(folder);
      return key;
    } catch (IOException | InterruptedException e) {
      throw new IllegalStateException(e);
    }
  }
}
