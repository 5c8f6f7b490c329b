package io.distfs.shared.http;

import io.distfs.shared.error.FsException;
import io.distfs.shared.error.Reasons;
import io.distfs.shared.transport.ServerTrust;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.handler.codec.TooLongFrameException;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpObject;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.QueryStringDecoder;
import java.net.HttpURLConnection;
import java.net.InetSocketAddress;
import java.util.Map;
import java.util.concurrent.Semaphore;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Serves the one request of a connection, and closes it. Confined to the event loop, but for the
 * route.
 */
final class WebConnection extends SimpleChannelInboundHandler<HttpObject> {
  private static final Logger LOG = LoggerFactory.getLogger(WebConnection.class);

  private final AccessPolicy policy;
  private final Map<String, Route> routes;
  private final Semaphore workers;
  private boolean isTaken;

  /**
   * @param workers bounds the routes that run, which may outlast their connections
   */
  WebConnection(AccessPolicy policy, Map<String, Route> routes, Semaphore workers) {
    this.policy = policy;
    this.routes = routes;
    this.workers = workers;
  }

  boolean hasRequest() {
    return isTaken;
  }

  @Override
  protected void channelRead0(ChannelHandlerContext context, HttpObject message) {
    if (!(message instanceof HttpRequest request) || isTaken) {
      return;
    }
    isTaken = true;
    WebResponse refusal;
    try {
      refusal = dispatch(context.channel(), request);
    } catch (IllegalArgumentException _) {
      refusal = WebResponse.text(HttpURLConnection.HTTP_BAD_REQUEST, "malformed URL");
    }
    if (refusal != null) {
      send(context.channel(), refusal);
    }
  }

  /** Starts the route, or returns why not. */
  private @Nullable WebResponse dispatch(Channel channel, HttpRequest request) {
    if (request.decoderResult().isFailure()) {
      return request.decoderResult().cause() instanceof TooLongFrameException
          ? WebResponse.text(
              HttpResponseStatus.REQUEST_HEADER_FIELDS_TOO_LARGE.code(), "request too large")
          : WebResponse.text(HttpURLConnection.HTTP_BAD_REQUEST, "malformed request");
    }
    if (!request.method().equals(HttpMethod.GET) && !request.method().equals(HttpMethod.HEAD)) {
      return WebResponse.text(HttpURLConnection.HTTP_BAD_METHOD, "this server is read-only");
    }
    QueryStringDecoder url = new QueryStringDecoder(request.uri());
    WebResponse refusal =
        policy.refusal(
            url.path(),
            request.headers().get(HttpHeaderNames.HOST, ""),
            request.headers().get(HttpHeaderNames.AUTHORIZATION, ""));
    if (refusal != null) {
      return refusal;
    }
    Route route = routes.get(url.path());
    if (route == null) {
      return WebResponse.text(HttpURLConnection.HTTP_NOT_FOUND, "not found");
    }
    if (!workers.tryAcquire()) {
      return WebResponse.text(HttpURLConnection.HTTP_UNAVAILABLE, "too many requests in progress");
    }
    Thread.ofVirtual()
        .name("distfs-http-route")
        .start(() -> send(channel, run(channel, url.path(), route)));
    return null;
  }

  private WebResponse run(Channel channel, String path, Route route) {
    try {
      if (Endpoints.isProbe(path) || isPrivileged(channel)) {
        return route.get();
      }
      // Refused by route, not filtered by field: any message may name a file.
      return path.equals(Endpoints.METRICS)
          ? PathLabels.hide(route.get())
          : WebResponse.text(
              HttpURLConnection.HTTP_FORBIDDEN,
              "this page shows file paths, so only root and the server's user may read it; connect as one of them, or set http-token-file");
    } catch (FsException e) {
      return WebResponse.text(HttpURLConnection.HTTP_UNAVAILABLE, e.detail());
    } catch (RuntimeException e) { // the top of this thread
      LOG.error("an HTTP request failed", e);
      return WebResponse.text(HttpURLConnection.HTTP_INTERNAL_ERROR, "internal error; see the log");
    } finally {
      workers.release();
    }
  }

  /** A request that gets here has presented the token, if there is one. Reads files. */
  private boolean isPrivileged(Channel channel) {
    return policy.hasToken()
        || ServerTrust.own()
            .ownsPeer(
                (InetSocketAddress) channel.remoteAddress(),
                (InetSocketAddress) channel.localAddress());
  }

  /** The codec leaves the body out for HEAD. */
  private static void send(Channel channel, WebResponse response) {
    FullHttpResponse out =
        new DefaultFullHttpResponse(
            HttpVersion.HTTP_1_1,
            HttpResponseStatus.valueOf(response.status()),
            Unpooled.wrappedBuffer(response.body().asBuffer()));
    out.headers()
        .set("Content-Type", response.contentType())
        .set("Content-Length", response.body().length())
        .set("Content-Security-Policy", "default-src 'self'; frame-ancestors 'none'")
        .set("X-Content-Type-Options", "nosniff")
        .set("Cache-Control", "no-store")
        .set("Allow", "GET, HEAD")
        .set("Connection", "close");
    if (response.status() == HttpURLConnection.HTTP_UNAUTHORIZED) {
      out.headers().set("WWW-Authenticate", "Basic realm=\"DistFS\"");
    }
    channel.writeAndFlush(out).addListener(ChannelFutureListener.CLOSE);
  }

  /** A client may close its half once it has sent the request. */
  @Override
  public void userEventTriggered(ChannelHandlerContext context, Object event) {
    if (event instanceof ChannelInputShutdownEvent && !isTaken) {
      var _ = context.close();
    }
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
    LOG.debug(
        "HTTP connection of {} broke: {}", context.channel().remoteAddress(), Reasons.of(cause));
    var _ = context.close();
  }
}
