package io.distfs.backup.bucket;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distfs.shared.store.StoreCredentials;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class CredentialsFileTest {
  @ParameterizedTest
  @ValueSource(
      strings = {
        "---\naccess-key: %s\nsecret-key: %s\n...",
        "[default]\naws_access_key_id = %s\naws_secret_access_key = %s\n[other]\naws_access_key_id = HUSH",
        "; mine\n[profile cold] # new\nregion=eu-1\ns3 =\n  use_accelerate_endpoint = true\naws_access_key_id=%s\naws_secret_access_key=%s\n[default]\noutput=json",
        "[sso-session s]\nsso_region = eu-1\n[cold]\n  aws_access_key_id = %s\n  aws_secret_access_key = %s",
        "AWS_ACCESS_KEY_ID=%s\nAWS_SECRET_ACCESS_KEY=%s\nAWS_SESSION_TOKEN=\nAWS_ENDPOINT_URL=https://host",
        "#!/bin/sh\nexport AWS_ACCESS_KEY_ID='%s'\nexport AWS_SECRET_ACCESS_KEY=\"%s\"",
        "set AWS_ACCESS_KEY_ID=%s\nset AWS_SECRET_ACCESS_KEY=%s",
        "$Env:AWS_ACCESS_KEY_ID=\"%s\"\n$Env:AWS_SECRET_ACCESS_KEY=\"%s\"",
        "[my größe]\naws_access_key_id=%s\naws_secret_access_key=%s",
        "AWSAccessKeyId=%s\nAWSSecretKey=%s",
        "{\n  \"Version\": 1,\n  \"AccessKeyId\": \"%s\",\n  \"SecretAccessKey\": \"%s\"\n}",
        "{\"AccessKey\": {\"UserName\": \"u\", \"AccessKeyId\": \"%s\", \"SecretAccessKey\": \"%s\"}}",
        "Access key ID,Secret access key\n%s,%s\n",
        "\"Access key ID\";\"Secret access key\"\n\"%s\";\"%s\"\n",
        "User name,Password,Access key ID,Secret access key,Console login link\nu,,%s,%s,https://host"
      })
  void filesOfTheAwsToolsAreRead(String form) {
    var keys = new StoreCredentials("HUSH1", "HUSH/+2=");
    String text = form.formatted(keys.accessKey(), keys.secretKey());

    assertThat(CredentialsFile.parse(text.getBytes(UTF_8))).isEqualTo(keys);
    assertThat(CredentialsFile.parse(text.replace("\n", "\r\n").getBytes(StandardCharsets.UTF_16)))
        .isEqualTo(keys);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
      AWS_ACCESS_KEY_ID=HUSH~AWS_SECRET_ACCESS_KEY=HUSH~AWS_SESSION_TOKEN=HUSH HUSH | session token
      [a]~aws_access_key_id=HUSH~[b]~aws_access_key_id=HUSH | several profiles
      [default]~aws_access_key_id=HUSH~[b]~aws_secret_access_key=HUSH | no secret-key
      [my prod]~aws_access_key_id=HUSH~[b]~aws_access_key_id=HUSH | several profiles
      [default]~role_arn=HUSH | no access-key
      access-key: HUSH~secret-key: HUSH~HUSH== | unknown line
      [default]~aws_access_key_id=HUSH~aws_secret_access_key=HUSH~HUSH== | unknown line
      [default]~aws_access_key_id=HUSH~HUSH | unknown line
      {"AccessKeyId": HUSH} | not valid JSON
      Access key ID,Secret access key~HUSH,HUSH~HUSH,HUSH | one row
      Access key ID,Secret access key | one row
      """)
  void aRefusalNamesTheCauseButNoKey(String lines, String cause) {
    assertThatThrownBy(() -> CredentialsFile.parse(lines.replace('~', '\n').getBytes(UTF_8)))
        .hasMessageContaining(cause)
        .hasMessageNotContaining("HUSH")
        .hasNoCause();
  }

  @ParameterizedTest
  @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE"})
  void credentialsAreReadAsWindowsSavesThem(String encoding) {
    String file = "\ufeff# cold\r\n\r\n Access-Key : “HUSH1” # new\r\nsecret-key:HUSH/+#= \r\n";
    assertThat(CredentialsFile.parse(file.getBytes(Charset.forName(encoding))))
        .isEqualTo(new StoreCredentials("HUSH1", "HUSH/+#="));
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
    assertThatThrownBy(() -> CredentialsFile.parse(("access-key: HUSH\n" + line).getBytes(UTF_8)))
        .hasMessageStartingWith("EINVAL")
        .hasMessageNotContaining("HUSH");
  }

  @Test
  void temporaryCredentialsKeepTheirToken() {
    String token = "T+/".repeat(700) + "=";
    String text =
        "[default]\naws_access_key_id=a\naws_secret_access_key=s\naws_session_token=" + token;

    assertThat(CredentialsFile.parse(text.getBytes(UTF_8)))
        .isEqualTo(new StoreCredentials("a", "s", token));
  }
}
