package io.distfs.cli.command;

import io.distfs.shared.setting.Setting;
import java.util.Iterator;
import java.util.stream.Stream;

/** The keys of {@code get} and {@code set}, for shell completion. */
final class SettingKeys implements Iterable<String> {
  @Override
  public Iterator<String> iterator() {
    return Stream.of(Setting.values()).map(Setting::key).iterator();
  }
}
