package io.distfs.shared.route;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.id.ServerId;
import io.distfs.shared.maintenance.DiskRequest;
import io.distfs.shared.maintenance.JobProgress;
import io.distfs.shared.transport.AdminRpcs;
import io.distfs.shared.transport.ClusterRpcs;
import io.distfs.shared.transport.InspectRpcs;
import io.distfs.shared.transport.MessageKind;
import io.distfs.shared.transport.NotLeaderException;
import io.distfs.shared.transport.Payload;
import io.distfs.shared.transport.Reply;
import io.distfs.shared.transport.Request;
import io.distfs.shared.transport.RequestHandler;
import io.distfs.shared.transport.Responder;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

final class RoutesTest {
  private static final ServerId SELF = new ServerId(1);
  private static final ServerId OTHER = new ServerId(2);
  private static final Executor FULL =
      _ -> {
        throw new RejectedExecutionException();
      };

  private final List<String> events = new ArrayList<>();
  private final Routes routes = new Routes(new Follower());

  static Stream<Arguments> failures() {
    return Stream.of(
        Arguments.of(new FsException(Errno.ENOENT, "gone"), "ENOENT"),
        Arguments.of(new NotLeaderException(OTHER), "redirect " + OTHER),
        Arguments.of(new RejectedExecutionException(), "EAGAIN"),
        Arguments.of(new IllegalStateException("a bug"), "EIO"));
  }

  @ParameterizedTest
  @MethodSource("failures")
  void failureGetsOneResponseOnTheLoopOnAPoolAndFromAFuture(
      RuntimeException failure, String response) {
    List<Runnable> pool = new ArrayList<>();
    routes.serve(
        InspectRpcs.METRICS,
        _ -> {
          throw failure;
        });
    routes.serve(
        InspectRpcs.THREADS,
        pool::add,
        _ -> {
          throw failure;
        });
    routes.handle(
        AdminRpcs.BACKUP, (_, call) -> call.replyLater(CompletableFuture.failedFuture(failure)));

    sendToSocket(MessageKind.METRICS, text(""));
    sendToSocket(MessageKind.THREADS, text(""));
    pool.forEach(Runnable::run);
    sendToSocket(MessageKind.BACKUP, text(""));

    assertThat(events).containsExactly("closed", response, "closed", response, "closed", response);
  }

  @Test
  void faultUnderAMappingIsAnIoError() {
    routes.serve(
        AdminRpcs.BACKUP,
        _ -> {
          throw new InternalError("SIGBUS");
        });

    sendToSocket(MessageKind.BACKUP, text(""));

    assertThat(events).containsExactly("closed", "EIO");
  }

  @Test
  void uploadGetsACopyOfThePayload() {
    routes.serveUpload(
        MessageKind.BACKUP_OBJECT,
        Runnable::run,
        (_, payload) -> Reply.of(ByteBuffer.wrap(payload)));

    sendToSocket(MessageKind.BACKUP_OBJECT, text(""));

    assertThat(events).containsExactly("closed", "payload");
  }

  @Test
  void followerRelaysARequestThatItCannotDecode() {
    routes.handle(AdminRpcs.ADMIN, (_, _) -> events.add("served here"));

    sendToSocket(MessageKind.ADMIN, text("of a later version"));

    assertThat(events).containsExactly("closed", "to the leader", "of a later version");
  }

  @Test
  void requestThatNamesAServerIsRelayedUnlessItIsThisOneOrMalformed() {
    routes.serveOnTarget(
        AdminRpcs.DISK_ADMIN, DiskRequest::server, FULL, _ -> JobProgress.failed("not reached"));

    for (ServerId server : List.of(OTHER, SELF)) {
      sendToSocket(
          MessageKind.DISK_ADMIN,
          AdminRpcs.DISK_ADMIN.encodeRequest(
              new DiskRequest(DiskRequest.Action.DRAIN, server, "/disk")));
    }
    sendToSocket(MessageKind.DISK_ADMIN, text("?"));

    assertThat(events)
        .containsExactly("closed", "from " + OTHER, "closed", "EAGAIN", "closed", "EBADMSG");
  }

  @Test
  void filtersRunInTheGivenOrderBeforeThePayloadIsClosed() {
    routes.handle(ClusterRpcs.CLUSTER, (_, call) -> call.redirect(OTHER));

    send(routes.networkHandlers(noting("first"), noting("second")), MessageKind.CLUSTER, text(""));

    assertThat(events).containsExactly("first", "second", "closed", "redirect " + OTHER);
  }

  @Test
  void registrationCannotBypassARouteOrReplaceAHandler() {
    routes.serve(AdminRpcs.BACKUP, _ -> "");

    assertThatThrownBy(() -> routes.serve(AdminRpcs.BACKUP, _ -> ""))
        .hasMessageContaining("already has a handler");
    assertThatThrownBy(() -> routes.handleRaw(MessageKind.ADMIN, (_, _) -> {}))
        .hasMessageContaining("ADMIN_TO_LEADER");
    assertThatThrownBy(() -> new Routes().handle(AdminRpcs.ADMIN, (_, _) -> {}))
        .hasMessageContaining("ADMIN_TO_LEADER");
    assertThatThrownBy(() -> routes.handle(AdminRpcs.DISK_ADMIN, (_, _) -> {}))
        .hasMessageContaining("ADMIN_TO_SERVER");
    assertThat(routes.networkHandlers()).isEmpty();
  }

  private Routes.Filter noting(String name) {
    return (_, handler) ->
        (request, responder) -> {
          events.add(name);
          handler.handle(request, responder);
        };
  }

  private void sendToSocket(MessageKind kind, ByteBuffer header) {
    send(routes.socketHandlers(), kind, header);
  }

  private void send(
      Map<MessageKind, RequestHandler> handlers, MessageKind kind, ByteBuffer header) {
    Payload payload = Payload.of(() -> events.add("closed"), text("pay"), text("load"));
    Objects.requireNonNull(handlers.get(kind))
        .handle(new Request(kind, header, payload, null, null), new Recorder());
  }

  private static ByteBuffer text(String text) {
    return StandardCharsets.UTF_8.encode(text);
  }

  private final class Recorder implements Responder {
    @Override
    public void reply(ByteBuffer header, Payload payload) {
      events.add(StandardCharsets.UTF_8.decode(header).toString());
    }

    @Override
    public void fail(Errno errno, String message) {
      events.add(errno.name());
    }

    @Override
    public void redirect(@Nullable ServerId leader) {
      events.add("redirect " + leader);
    }
  }

  private final class Follower implements Relay {
    @Override
    public ServerId self() {
      return SELF;
    }

    @Override
    public boolean isLeader() {
      return false;
    }

    @Override
    public ServerId leader() {
      return OTHER;
    }

    @Override
    public CompletableFuture<ByteBuffer> toLeader(MessageKind kind, ByteBuffer header) {
      events.add("to the leader");
      return CompletableFuture.completedFuture(header);
    }

    @Override
    public CompletableFuture<ByteBuffer> toServer(
        ServerId server, MessageKind kind, ByteBuffer header) {
      return CompletableFuture.completedFuture(text("from " + server));
    }
  }
}
