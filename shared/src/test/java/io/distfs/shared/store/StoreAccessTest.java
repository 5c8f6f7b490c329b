package io.distfs.shared.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class StoreAccessTest {
  private static final StoreCredentials KEYS = new StoreCredentials("HUSH1", "HUSH/+#=");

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
