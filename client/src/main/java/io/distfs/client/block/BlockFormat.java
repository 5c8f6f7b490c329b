package io.distfs.client.block;

import io.distfs.shared.fs.BlockEncoding.Codec;
import io.distfs.shared.setting.EffectiveSettings;
import io.distfs.shared.setting.Setting;

/** Internal: how new blocks are to be stored. */
public record BlockFormat(Codec codec, boolean dedup) {
  /** As they are. */
  public static final BlockFormat PLAIN = new BlockFormat(Codec.NONE, false);

  /** As these settings say. */
  public static BlockFormat of(EffectiveSettings settings) {
    return new BlockFormat(
        Codec.of(settings.get(Setting.COMPRESSION)), settings.get(Setting.DEDUP) != Setting.OFF);
  }
}
