package io.distfs.client.machine;

import io.distfs.shared.cluster.HostPort;
import io.distfs.shared.key.KeyId;
import io.distfs.shared.key.NodeKey;
import io.distfs.shared.wire.WireReader;
import io.distfs.shared.wire.WireWriter;
import java.io.ByteArrayInputStream;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PublicKey;
import java.security.cert.CertificateEncodingException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * What a {@link Machine} has in memory of its files, so that another process can continue without
 * them. Not part of the supported API. Immutable.
 *
 * @param key null if it has not been needed yet
 * @param clusters the known servers, by cluster ID
 */
public record MachineSnapshot(
    @Nullable NodeKey key, Map<String, List<KnownServers.Server>> clusters) {
  private static final int COUNT_MAX = 0xFFFF;

  public static MachineSnapshot of(Machine machine) {
    return new MachineSnapshot(machine.loadedKey(), machine.known().clusters());
  }

  /** Sets the one listener, which runs whenever the machine's snapshot may have changed. */
  public static void onChange(Machine machine, Runnable listener) {
    machine.onChange(listener);
  }

  /** As {@link Machine#Machine(Path, List, String)}, but reads no file. */
  public Machine restore(Path file, List<HostPort> servers, String serverUser) {
    return new Machine(
        file, servers, serverUser, new KnownServers(Machine.serversBeside(file), clusters), key);
  }

  /** The output contains the private key. */
  public void write(WireWriter out) {
    out.flag(key != null);
    if (key != null) {
      try {
        writeBytes(out, key.certificate().getEncoded());
      } catch (CertificateEncodingException e) {
        throw new IllegalStateException("the certificate of " + key + " has no encoding", e);
      }
      writeBytes(out, key.key().getEncoded());
    }
    out.count16("clusters", clusters.size(), COUNT_MAX);
    clusters.forEach(
        (cluster, servers) -> {
          out.text("cluster", cluster);
          out.count16("servers", servers.size(), COUNT_MAX);
          for (KnownServers.Server server : servers) {
            out.text("address", server.address());
            out.text("key", server.key());
          }
        });
  }

  public static MachineSnapshot read(WireReader in) {
    NodeKey key = in.flag("has key") ? readKey(in) : null;
    Map<String, List<KnownServers.Server>> clusters = new LinkedHashMap<>();
    for (int left = in.u16(); left > 0; left--) {
      String cluster = in.text("cluster");
      List<KnownServers.Server> servers = new ArrayList<>();
      for (int count = in.u16(); count > 0; count--) {
        servers.add(new KnownServers.Server(in.text("address"), in.text("key")));
      }
      clusters.put(cluster, servers);
    }
    return new MachineSnapshot(key, clusters);
  }

  private static void writeBytes(WireWriter out, byte[] bytes) {
    out.count16("bytes", bytes.length, COUNT_MAX);
    out.raw(ByteBuffer.wrap(bytes));
  }

  private static NodeKey readKey(WireReader in) {
    try {
      var certificate =
          (X509Certificate)
              CertificateFactory.getInstance("X.509")
                  .generateCertificate(new ByteArrayInputStream(in.raw(in.u16())));
      PublicKey publicKey = certificate.getPublicKey();
      return new NodeKey(
          KeyId.of(publicKey),
          KeyFactory.getInstance(publicKey.getAlgorithm())
              .generatePrivate(new PKCS8EncodedKeySpec(in.raw(in.u16()))),
          certificate);
    } catch (GeneralSecurityException e) {
      throw in.invalid("the key cannot be decoded", e);
    }
  }
}
