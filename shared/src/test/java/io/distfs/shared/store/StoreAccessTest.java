package io.distfs.shared.store;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.charset.Charset;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class StoreAccessTest {
  private static final StoreCredentials KEYS = new StoreCredentials("HUSH1", "HUSH/+#=");

  @ParameterizedTest
  @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE"})
  void credentialsAreReadAsWindowsSavesThem(String encoding) {
    String file = "\ufeff# cold\r\n\r\n Access-Key : “HUSH1” # new\r\nsecret-key:HUSH/+#= \r\n";
    assertThat(StoreCredentials.parse(file.getBytes(Charset.forName(encoding)))).isEqualTo(KEYS);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "HUSH",
        "HUSH: HUSH",
        "access-key: HUSH",
        "secret-key: 'HUSH",
        "secret-key: HUSH HUSH"
      })
  void badCredentialsAreRefusedWithoutQuotingThem(String line) {
    assertThatThrownBy(() -> StoreCredentials.parse(("access-key: HUSH\n" + line).getBytes(UTF_8)))
        .hasMessageStartingWith("EINVAL")
        .hasMessageNotContaining("HUSH");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "host:80",
        "ftp://host",
        "http://a:HUSH@host",
        "http://host?HUSH",
        "http://host:65536",
        "http://a b"
      })
  void badEndpointIsRefused(String endpoint) {
    assertThatThrownBy(new StoreAccess(endpoint, "auto", "data", false, "", KEYS)::validate)
        .hasMessageStartingWith("EINVAL: the endpoint")
        .hasMessageNotContaining("HUSH");
  }

  @Test
  void otherFieldsAreValidated() {
    access("auto", "data", "").validate();
    assertThatThrownBy(access("a/b", "data", "")::validate).hasMessageContaining("region");
    assertThatThrownBy(access("auto", "s3://data", "")::validate).hasMessageContaining("bucket");
    assertThatThrownBy(access("auto", "data", "text")::validate).hasMessageContaining("PEM");
    assertThatThrownBy(access("auto", "data", "x".repeat(65_537))::validate)
        .hasMessageContaining("64 KiB");
  }

  @Test
  void toStringHidesTheKeys() {
    assertThat(access("auto", "data", "").toString()).doesNotContain("HUSH");
  }

  private static StoreAccess access(String region, String bucket, String caPem) {
    return new StoreAccess("https://[::1]:9000/s3", region, bucket, false, caPem, KEYS);
  }
}
