package io.distfs.server.object;

import java.io.IOException;
import java.io.InputStream;
import software.amazon.awssdk.http.AbortableInputStream;
import software.amazon.awssdk.http.ExecutableHttpRequest;
import software.amazon.awssdk.http.HttpExecuteRequest;
import software.amazon.awssdk.http.HttpExecuteResponse;
import software.amazon.awssdk.http.SdkHttpClient;

/**
 * An HTTP client that bounds bodies and reports their progress to the {@link Attempt}. Thread-safe.
 */
final class WatchedHttpClient implements SdkHttpClient {
  /** The SDK parses listings and errors in memory. No object or page of 1,000 keys is as large. */
  private static final int BODY_BYTES_MAX = 16 << 20;

  private final SdkHttpClient http;

  WatchedHttpClient(SdkHttpClient http) {
    this.http = http;
  }

  @Override
  public ExecutableHttpRequest prepareRequest(HttpExecuteRequest request) {
    var watched = HttpExecuteRequest.builder().request(request.httpRequest());
    request
        .contentStreamProvider()
        .ifPresent(body -> watched.contentStreamProvider(() -> new Body(body.newStream())));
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

  private static HttpExecuteResponse watch(HttpExecuteResponse response) {
    Attempt.current().noteProgress(0);
    var watched = HttpExecuteResponse.builder().response(response.httpResponse());
    response
        .responseBody()
        .ifPresent(body -> watched.responseBody(AbortableInputStream.create(new Body(body), body)));
    return watched.build();
  }

  private static final class Body extends InputStream {
    private final Attempt attempt = Attempt.current();
    private final InputStream source;
    private long readBytes;

    Body(InputStream source) {
      this.source = source;
    }

    @Override
    public int read() throws IOException {
      byte[] one = new byte[1];
      return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
    }

    @Override
    public int read(byte[] target, int offset, int length) throws IOException {
      int count = source.read(target, offset, length);
      readBytes += Math.max(count, 0);
      if (readBytes > BODY_BYTES_MAX) {
        throw new IOException("a body exceeds " + BODY_BYTES_MAX + " bytes");
      }
      attempt.noteProgress(Math.max(count, 0));
      return count;
    }

    @Override
    public void close() throws IOException {
      source.close();
    }
  }
}
