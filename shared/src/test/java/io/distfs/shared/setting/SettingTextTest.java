package io.distfs.shared.setting;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distfs.shared.error.FsException;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class SettingTextTest {
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "compression=on|zstd",
        "Compression=LZ4|lz4",
        "dedup=on|on",
        "dedup=off|off",
        "quota=1.5KiB|1536",
        "quota-files=10|10",
        "trash=7 days|7d",
        "snapshots=monthly:4095, hourly:24|hourly:24,monthly:4095"
      })
  void valuesAreReadAndPrintedInOneForm(String typed, String printed) {
    var parsed = SettingText.parseAssignments(List.of(typed)).entrySet().iterator().next();
    assertThat(SettingText.format(parsed.getKey(), parsed.getValue())).isEqualTo(printed);
    assertThat(SettingText.parse(parsed.getKey(), printed)).isEqualTo(parsed.getValue());
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "compression",
        "compression=",
        "compression=gzip",
        "colour=on",
        "dedup=2",
        "quota=0",
        "quota=-1",
        "quota=99999999999PiB",
        "quota-files=1e9",
        "trash=7h",
        "trash=99999d",
        "snapshots=hourly",
        "snapshots=hourly:0",
        "snapshots=daily:4096",
        "snapshots=daily:1,daily:2",
        "snapshots=yearly:1",
        "dedup=on dedup=off"
      })
  void badInputIsRefusedNamingItsKey(String typed) {
    assertThatThrownBy(() -> SettingText.parseAssignments(List.of(typed.split(" ", -1))))
        .isInstanceOf(FsException.class)
        .hasMessageContaining(typed.split("=", 2)[0]);
  }
}
