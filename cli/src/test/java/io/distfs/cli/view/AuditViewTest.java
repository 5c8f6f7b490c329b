package io.distfs.cli.view;

import static org.assertj.core.api.Assertions.assertThat;

import io.distfs.shared.error.Errno;
import io.distfs.shared.fs.ByteString;
import io.distfs.shared.json.JsonText;
import io.distfs.shared.message.AuditEntry;
import java.time.ZoneOffset;
import java.util.List;
import org.junit.jupiter.api.Test;

final class AuditViewTest {
  private static final ByteString PATH = ByteString.wrap(new byte[] {'/', '\n', 27, (byte) 0xFF});

  private final AuditView view =
      new AuditView(
          List.of(
              new AuditEntry(1, 0, "upgrade", null, null, null, "feature level 16", Errno.OK),
              new AuditEntry(2, 61, "snapshot-delete", 3, "x", PATH, "monday", Errno.EROFS)),
          ZoneOffset.UTC);

  @Test
  void aPathCannotForgeALineOrControlTheTerminal() {
    assertThat(view.text())
        .isEqualTo(
            """
            TIME                 ACTION           RESULT  KEY  MACHINE  DETAIL
            1970-01-01 00:00:00  upgrade          ok      -    -        feature level 16
            1970-01-01 00:01:01  snapshot-delete  EROFS   3    x        /\\x0a\\x1b\\xff: monday
            """);
  }

  @Test
  void jsonHasEveryFieldInEveryEntry() {
    assertThat(JsonText.of(view.json()))
        .isEqualToIgnoringWhitespace(
            """
            [{"seconds": 0, "action": "upgrade", "key": null, "machine": null, "path": null,
              "detail": "feature level 16", "result": "ok"},
             {"seconds": 61, "action": "snapshot-delete", "key": 3, "machine": "x",
              "path": "/\\\\x0a\\\\x1b\\\\xff", "detail": "monday", "result": "EROFS"}]
            """);
  }
}
