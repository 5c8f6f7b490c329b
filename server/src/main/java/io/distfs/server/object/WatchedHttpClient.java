package io.distfs.server.object;

import io.distfs.shared.store.StoreOptions;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.time.Duration;
import software.amazon.awssdk.http.AbortableInputStream;
import software.amazon.awssdk.http.ExecutableHttpRequest;
import software.amazon.awssdk.http.HttpExecuteRequest;
import software.amazon.awssdk.http.HttpExecuteResponse;
import software.amazon.awssdk.http.SdkHttpClient;

/**
 * An HTTP client that bounds and paces bodies, and reports their progress to the {@link Attempt}.
 * Thread-safe.
 */
final class WatchedHttpClient implements SdkHttpClient {
  /** The SDK parses listings and errors in memory. No object or page of 1,000 keys is as large. */
  private static final int BODY_BYTES_MAX = 16 << 20;

  private final SdkHttpClient http;
  private final Pacer uploads;
  private final Pacer downloads;

  WatchedHttpClient(SdkHttpClient http, StoreOptions options) {
    this.http = http;
    uploads = new Pacer(options.uploadBytesPerSecond());
    downloads = new Pacer(options.downloadBytesPerSecond());
  }

  @Override
  public ExecutableHttpRequest prepareRequest(HttpExecuteRequest request) {
    var watched = HttpExecuteRequest.builder().request(request.httpRequest());
    request
        .contentStreamProvider()
        .ifPresent(
            body -> watched.contentStreamProvider(() -> new Body(body.newStream(), uploads)));
    ExecutableHttpRequest prepared = http.prepareRequest(watched.build());
    Attempt.current().noteProgress(0);
    return new ExecutableHttpRequest() {
      @Override
      public HttpExecuteResponse call() throws IOException {
        return watch(prepared.call());
      }

      @Override
      public void abort() {
        prepared.abort();
      }
    };
  }

  @Override
  public void close() {
    http.close();
  }

  private HttpExecuteResponse watch(HttpExecuteResponse response) {
    Attempt.current().noteProgress(0);
    var watched = HttpExecuteResponse.builder().response(response.httpResponse());
    response
        .responseBody()
        .ifPresent(
            body ->
                watched.responseBody(AbortableInputStream.create(new Body(body, downloads), body)));
    return watched.build();
  }

  private static final class Body extends InputStream {
    private final Attempt attempt = Attempt.current();
    private final InputStream source;
    private final Pacer pacer;
    private long readBytes;

    Body(InputStream source, Pacer pacer) {
      this.source = source;
      this.pacer = pacer;
    }

    @Override
    public int read() throws IOException {
      byte[] one = new byte[1];
      return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
    }

    @Override
    public int read(byte[] target, int offset, int length) throws IOException {
      int count = source.read(target, offset, pacer.piece(length));
      readBytes += Math.max(count, 0);
      if (readBytes > BODY_BYTES_MAX) {
        throw new IOException("a body exceeds " + BODY_BYTES_MAX + " bytes");
      }
      attempt.noteProgress(Math.max(count, 0));
      pace(Math.max(count, 0));
      return count;
    }

    private void pace(int bytes) throws InterruptedIOException {
      Duration wait = pacer.charge(bytes);
      try {
        if (wait.isPositive()) {
          attempt.pause(wait);
        }
      } catch (InterruptedException _) {
        Thread.currentThread().interrupt();
        throw new InterruptedIOException("the attempt was abandoned");
      }
    }

    @Override
    public void close() throws IOException {
      source.close();
    }
  }
}
