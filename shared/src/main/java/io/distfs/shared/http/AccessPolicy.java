package io.distfs.shared.http;

import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.error.Reasons;
import io.distfs.shared.input.TextFile;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.Base64;
import java.util.Locale;
import java.util.regex.Pattern;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/** Who may read over HTTP, with the token and certificate as loaded at one time. Immutable. */
final class AccessPolicy {
  private static final int TOKEN_LENGTH_MIN = 16;
  private static final int FILE_BYTES_MAX = 1 << 20;
  private static final Pattern LOOPBACK_HOST =
      Pattern.compile("(?i)(localhost|127(\\.\\d{1,3}){3}|\\[::1])(:\\d+)?");

  private final byte @Nullable [] token;
  private final @Nullable SslContext tls;

  /**
   * Reads the files.
   *
   * @throws FsException EINVAL if one is unusable, or missing for an address beyond loopback
   */
  AccessPolicy(HttpSettings settings, boolean isLoopback) {
    if (!isLoopback && settings.tokenFile() == null) {
      throw invalid(
          "'http: %s' is open to other machines: set http-token-file"
              .formatted(settings.address()));
    }
    if (!isLoopback && settings.certificate() == null && !settings.allowsPlain()) {
      throw invalid(
          "'http: %s' is open to other machines: set http-certificate and http-key, or 'http-plain: true'"
              .formatted(settings.address()));
    }
    token = settings.tokenFile() == null ? null : readToken(settings.tokenFile());
    tls = loadTls(settings.certificate(), settings.key());
  }

  private static byte[] readToken(Path file) {
    String text = read("http-token-file", file).strip();
    if (text.length() < TOKEN_LENGTH_MIN || !text.matches("\\p{Print}+")) {
      throw invalid(
          "http-token-file %s must hold one line of at least %d ASCII characters, as from 'openssl rand -hex 16'"
              .formatted(file, TOKEN_LENGTH_MIN));
    }
    return text.getBytes(StandardCharsets.US_ASCII);
  }

  private static String read(String key, Path file) {
    try (InputStream in = Files.newInputStream(file)) {
      return TextFile.decode(in.readNBytes(FILE_BYTES_MAX)).text();
    } catch (IOException e) {
      throw new FsException(Errno.EINVAL, "cannot read " + key + ": " + Reasons.of(e), e);
    } catch (FsException e) {
      throw new FsException(Errno.EINVAL, key + " " + file + ": " + e.detail(), e);
    }
  }

  private static InputStream pem(String key, Path file) {
    return new ByteArrayInputStream(read(key, file).getBytes(StandardCharsets.US_ASCII));
  }

  private static @Nullable SslContext loadTls(@Nullable Path certificate, @Nullable Path key) {
    if (certificate == null && key == null) {
      return null;
    }
    if (certificate == null || key == null) {
      throw invalid("set both http-certificate and http-key, or neither");
    }
    SslContext context = readTls(certificate, key);
    try {
      KeyPairCheck.require(context);
    } catch (SSLException e) {
      throw new FsException(
          Errno.EINVAL,
          "http-key %s is not the key of http-certificate %s: replace both files together"
              .formatted(key, certificate),
          e);
    }
    return context;
  }

  private static SslContext readTls(Path certificate, Path key) {
    try (InputStream chain = pem("http-certificate", certificate);
        InputStream secret = pem("http-key", key)) {
      return SslContextBuilder.forServer(chain, secret).sslProvider(SslProvider.JDK).build();
    } catch (IOException | IllegalArgumentException e) {
      throw new FsException(
          Errno.EINVAL,
          "cannot use http-certificate %s with http-key %s (%s): want PEM files, the key as 'openssl pkey' writes it"
              .formatted(certificate, key, Reasons.of(e)),
          e);
    }
  }

  private static FsException invalid(String why) {
    return new FsException(Errno.EINVAL, why);
  }

  @Nullable SslContext tls() {
    return tls;
  }

  boolean hasToken() {
    return token != null;
  }

  /** The refusal of a request with these headers (empty if absent), or null. */
  @Nullable WebResponse refusal(String path, String host, String authorization) {
    if (token == null) {
      // Else a web page could read this port through a name of its own that resolves to loopback.
      return LOOPBACK_HOST.matcher(host).matches()
          ? null
          : WebResponse.text(
              HttpURLConnection.HTTP_FORBIDDEN,
              "use localhost or 127.0.0.1 as the host, or set http-token-file");
    }
    return Endpoints.isProbe(path) || MessageDigest.isEqual(presented(authorization), token)
        ? null
        : WebResponse.text(
            HttpURLConnection.HTTP_UNAUTHORIZED,
            "present the content of http-token-file as Bearer token or as password");
  }

  private static byte[] presented(String authorization) {
    String[] parts = authorization.split(" +", 2);
    String secret =
        switch (parts.length == 2 ? parts[0].toLowerCase(Locale.ROOT) : "") {
          case "bearer" -> parts[1];
          case "basic" -> password(parts[1]);
          default -> "";
        };
    return secret.getBytes(StandardCharsets.UTF_8);
  }

  private static String password(String base64) {
    try {
      String pair = new String(Base64.getDecoder().decode(base64), StandardCharsets.UTF_8);
      return pair.substring(pair.indexOf(':') + 1);
    } catch (IllegalArgumentException _) {
      return "";
    }
  }
}
