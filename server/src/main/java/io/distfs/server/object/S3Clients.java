package io.distfs.server.object;

import io.distfs.shared.store.StoreAccess;
import io.distfs.shared.store.StoreCredentials;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.URI;
import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.SSLSocketFactory;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.AwsSessionCredentials;
import software.amazon.awssdk.auth.credentials.StaticCredentialsProvider;
import software.amazon.awssdk.awscore.defaultsmode.DefaultsMode;
import software.amazon.awssdk.awscore.retry.AwsRetryStrategy;
import software.amazon.awssdk.core.checksums.RequestChecksumCalculation;
import software.amazon.awssdk.core.checksums.ResponseChecksumValidation;
import software.amazon.awssdk.core.client.config.ClientOverrideConfiguration;
import software.amazon.awssdk.http.SdkHttpClient;
import software.amazon.awssdk.http.urlconnection.UrlConnectionHttpClient;
import software.amazon.awssdk.profiles.ProfileFile;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.auth.scheme.S3AuthSchemeProvider;

/**
 * Configures the SDK. What is left unset it takes from the environment, from ~/.aws or from the
 * instance metadata service, so defaults are spelled out too. Stateless.
 */
final class S3Clients {
  static {
    // The builder parses the default profile files even if it is given another, and fails if they
    // are malformed. Only these properties, which override the environment, prevent that.
    System.setProperty("aws.configFile", "/dev/null");
    System.setProperty("aws.sharedCredentialsFile", "/dev/null");
  }

  private S3Clients() {}

  static S3Client open(StoreAccess access) {
    StoreCredentials keys = access.credentials();
    ProfileFile noProfiles = ProfileFile.aggregator().build();
    return S3Client.builder()
        .httpClient(http(access))
        .endpointOverride(URI.create(access.endpoint()))
        .region(Region.of(access.region()))
        .credentialsProvider(
            StaticCredentialsProvider.create(
                keys.isTemporary()
                    ? AwsSessionCredentials.create(
                        keys.accessKey(), keys.secretKey(), keys.sessionToken())
                    : AwsBasicCredentials.create(keys.accessKey(), keys.secretKey())))
        .authSchemeProvider(S3AuthSchemeProvider.defaultProvider())
        .defaultsMode(DefaultsMode.STANDARD)
        .dualstackEnabled(false)
        .fipsEnabled(false)
        .useArnRegion(false)
        .disableMultiRegionAccessPoints(true)
        .disableS3ExpressSessionAuth(true)
        .forcePathStyle(!access.virtualHost())
        // Many stores reject the SDK's checksum trailers and aws-chunked bodies.
        .requestChecksumCalculation(RequestChecksumCalculation.WHEN_REQUIRED)
        .responseChecksumValidation(ResponseChecksumValidation.WHEN_REQUIRED)
        .serviceConfiguration(
            s3 ->
                s3.chunkedEncodingEnabled(false)
                    .expectContinueEnabled(false)
                    .profileFile(noProfiles))
        .overrideConfiguration(
            ClientOverrideConfiguration.builder()
                .defaultProfileFile(noProfiles)
                .defaultProfileName("default")
                .appId("distfs")
                .compressionConfiguration(
                    gzip ->
                        gzip.requestCompressionEnabled(false).minimumCompressionThresholdInBytes(0))
                .retryStrategy(AwsRetryStrategy.doNotRetry())
                .build())
        .build();
  }

  /**
   * Uses only the store's proxy, whatever the environment says. {@link Attempt} enforces the
   * timeouts.
   */
  private static SdkHttpClient http(StoreAccess access) {
    SSLSocketFactory given =
        access.caPem().isEmpty() ? null : StoreTrust.trusting(access.certificates());
    Proxy proxy =
        access
            .options()
            .proxyAddress()
            .map(address -> new Proxy(Proxy.Type.HTTP, address))
            .orElse(Proxy.NO_PROXY);
    return new WatchedHttpClient(
        UrlConnectionHttpClient.create(
            uri -> {
              try {
                var connection = (HttpURLConnection) uri.toURL().openConnection(proxy);
                if (connection instanceof HttpsURLConnection secure) {
                  secure.setSSLSocketFactory(given == null ? StoreTrust.SYSTEM.sockets() : given);
                }
                return connection;
              } catch (IOException e) {
                throw new UncheckedIOException(e);
              }
            }),
        access.options());
  }
}
