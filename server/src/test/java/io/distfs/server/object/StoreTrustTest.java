package io.distfs.server.object;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.List;
import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.SSLSocketFactory;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code ObjectStoreIT} has the handshakes. */
class StoreTrustTest {
  @Test
  void aBundleIsReadWhenItAppearsOrChanges(@TempDir Path directory) throws IOException {
    Path bundle = directory.resolve("bundle.crt");
    var trust = new StoreTrust(List.of(directory.resolve("absent.crt"), bundle));
    SSLSocketFactory ofRuntime = HttpsURLConnection.getDefaultSSLSocketFactory();
    assertThat(trust.sockets()).isSameAs(ofRuntime);

    Files.createFile(bundle);
    SSLSocketFactory first = trust.sockets();
    assertThat(first).isNotSameAs(ofRuntime).isSameAs(trust.sockets());

    Files.setLastModifiedTime(bundle, FileTime.fromMillis(0));
    assertThat(trust.sockets()).isNotSameAs(first);
  }
}
