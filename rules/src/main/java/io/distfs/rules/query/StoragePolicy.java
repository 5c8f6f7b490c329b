package io.distfs.rules.query;

import io.distfs.shared.fs.BlockEncoding;
import io.distfs.shared.fs.StorageClass;
import io.distfs.shared.setting.Setting;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;

/**
 * How the files of a directory are stored once they are cold. Immutable.
 *
 * @param settings the inherited ones that are in effect
 * @param isSelected whether the directory is one that a command has named, or lies below it
 */
public record StoragePolicy(Map<Setting, Long> settings, boolean isInTrash, boolean isSelected) {
  public static final StoragePolicy NONE = new StoragePolicy(Map.of(), false, false);

  /** Whether two sets of settings disagree on where or when cold data goes. */
  public static boolean differ(Map<Setting, Long> one, Map<Setting, Long> other) {
    return Stream.of(Setting.PACK, Setting.CLASS, Setting.CLASS_AFTER)
        .anyMatch(setting -> !Objects.equals(one.get(setting), other.get(setting)));
  }

  /** Whether small files are packed. */
  public boolean packs() {
    return get(Setting.PACK) != Setting.OFF || get(Setting.CLASS) != Setting.OFF;
  }

  /** Where cold data belongs. */
  public StorageClass storageClass() {
    return StorageClass.of(get(Setting.CLASS));
  }

  /** Whether a directory sets the class, be it to replicas. */
  public boolean hasClass() {
    return settings.containsKey(Setting.CLASS);
  }

  /** The age of a ctime from which a file is cold. */
  public long afterSeconds() {
    long seconds = get(Setting.CLASS_AFTER);
    return seconds == Setting.OFF ? Setting.CLASS_AFTER_SECONDS_DEFAULT : seconds;
  }

  /** How inline data is compressed when it is packed. */
  public BlockEncoding.Codec codec() {
    return BlockEncoding.Codec.of(get(Setting.COMPRESSION));
  }

  private long get(Setting setting) {
    return settings.getOrDefault(setting, Setting.OFF);
  }

  /** That of a subdirectory, whose own settings are taken over. */
  StoragePolicy below(Map<Setting, Long> own, boolean isTrash, boolean isNamed) {
    if (own.isEmpty() && !isTrash && !isNamed) {
      return this;
    }
    own.keySet().removeIf(setting -> !setting.isInherited());
    settings.forEach(own::putIfAbsent);
    return new StoragePolicy(own, isInTrash || isTrash, isSelected || isNamed);
  }
}
