package io.distfs.shared.libc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distfs.shared.setting.SettingsOwner;
import io.distfs.shared.setting.SettingsOwner.Kind;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class AccountsTest {
  @ParameterizedTest
  @CsvSource({"USER, /etc/passwd", "GROUP, /etc/group"})
  void everyLocalAccountIsFoundByNameAndByNumber(Kind kind, Path file) throws IOException {
    for (String line : Files.readAllLines(file)) {
      String[] fields = line.split(":", -1);
      SettingsOwner account = new SettingsOwner(kind, Long.parseLong(fields[2]));
      assertThat(Accounts.parse(kind, fields[0])).isEqualTo(account);
      assertThat(Accounts.name(account)).isNotEqualTo(fields[2]);
      assertThat(Accounts.parse(kind, Accounts.name(account))).isEqualTo(account);
    }
  }

  @Test
  void aNumberNeedsNoAccount() {
    assertThat(Accounts.name(Accounts.parse(Kind.USER, "4294967294"))).isEqualTo("4294967294");
    assertThat(Accounts.is(-2, "4294967294")).isTrue();
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "no-such-user", "root\0x", "-1", " 0", "4294967295", "4294967296"})
  void anythingElseIsRefused(String text) {
    assertThatThrownBy(() -> Accounts.parse(Kind.USER, text)).hasMessageContaining("no user");
    assertThat(Accounts.is(Accounts.ROOT, text)).isFalse();
  }
}
