package io.distfs.shared.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distfs.shared.error.FsException;
import io.distfs.shared.fs.ByteString;
import io.distfs.shared.json.JsonText;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class ClusterKeyTest {
  private static final ClusterKey KEY = new ClusterKey(ByteString.of("k".repeat(ClusterKey.BYTES)));

  @Test
  void aKeyIsReadAsEditorsSaveIt() {
    for (String form : List.of("KEY", "\uFEFFKEY\r\n", "\n# vault\n  \"KEY\" \n\n", "'KEY'\r")) {
      assertThat(ClusterKey.parse(form.replace("KEY", KEY.text()).getBytes(StandardCharsets.UTF_8)))
          .isEqualTo(KEY);
    }
    assertThat(ClusterKey.parse(KEY.text().getBytes(StandardCharsets.UTF_16))).isEqualTo(KEY);
  }

  @Test
  void aKeyIsReadFromTheJsonOfItsCommand() {
    assertThat(
            ClusterKey.parse(
                JsonText.of(Map.of("key", KEY.text())).getBytes(StandardCharsets.UTF_16)))
        .isEqualTo(KEY);
  }

  @Test
  void aTypingErrorIsRefusedWithoutQuotingTheKey() {
    for (String text : List.of("", KEY.text() + "0", KEY.text().replaceFirst("6b", "b6"))) {
      assertThatThrownBy(() -> ClusterKey.parse(text.getBytes(StandardCharsets.UTF_8)))
          .isInstanceOf(FsException.class)
          .hasMessageNotContaining("6b6b");
    }
  }
}
