package io.distfs.shared.http;

import io.distfs.shared.fs.ByteString;
import io.distfs.shared.json.JsonText;
import java.net.HttpURLConnection;
import java.nio.charset.StandardCharsets;

/** A complete response. Immutable. */
public record WebResponse(int status, String contentType, ByteString body) {
  /** A successful response. */
  public static WebResponse ok(String contentType, byte[] body) {
    return new WebResponse(HttpURLConnection.HTTP_OK, contentType, ByteString.wrap(body));
  }

  /** Maps, lists and records as JSON. */
  public static WebResponse json(Object value) {
    return ok("application/json", (JsonText.of(value) + "\n").getBytes(StandardCharsets.UTF_8));
  }

  /** One line of plain text. */
  public static WebResponse text(int status, String line) {
    return new WebResponse(status, "text/plain; charset=utf-8", ByteString.of(line + "\n"));
  }
}
