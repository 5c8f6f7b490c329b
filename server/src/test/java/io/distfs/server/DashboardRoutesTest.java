package io.distfs.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.distfs.shared.error.Errno;
import io.distfs.shared.fs.FileLock;
import io.distfs.shared.fs.FileName;
import io.distfs.shared.http.Route;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.message.Mutation;
import io.distfs.shared.setting.Setting;
import io.distfs.shared.setting.SettingsOwner;
import io.distfs.shared.transport.FreePort;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DashboardRoutesTest {

  private static final Duration LIMIT = Duration.ofSeconds(45);

  @TempDir Path folder;

  @Test
  void leaderReadsEveryPartOfThePageFromItself() {
    try (EmbeddedServer server =
            EmbeddedServer.start(folder.resolve("data"), FreePort.next(), _ -> {});
        TestClient client = new TestClient(List.of(server.address()))) {
      client.open();
      FileLock lock =
          new FileLock(FileLock.Kind.FLOCK, FileLock.Mode.SHARED, 0, Long.MAX_VALUE, 1, 1);
      for (Mutation change :
          List.of(
              new Mutation.SetLock(client.create("secret"), lock),
              new Mutation.TakeSnapshot(InodeId.ROOT, FileName.of("first")),
              new Mutation.ChangeSettings(
                  SettingsOwner.of(InodeId.ROOT), Map.of(Setting.QUOTA_FILES, 77L)))) {
        await().atMost(LIMIT).until(() -> client.mutate(change).errno(), Errno.OK::equals);
      }
      await()
          .atMost(LIMIT)
          .untilAsserted(
              () ->
                  assertThat(overview(server))
                      .contains(
                          "unavailable:{}",
                          "serversAlive:1",
                          "freeBytes:",
                          "dedupBytes:",
                          "count:1",
                          "kind:flock",
                          "filesLimit:77",
                          "owner:/",
                          "path:/secret")
                      .containsPattern("seconds:\\[\\d"));
    }
  }

  /** The JSON without quotes and white space. */
  private static String overview(EmbeddedServer server) {
    Route route = Objects.requireNonNull(server.routes().get("/api/overview"));
    byte[] body = route.get().body().toByteArray();
    return new String(body, StandardCharsets.UTF_8).replaceAll("[\"\\s]", "");
  }
}
