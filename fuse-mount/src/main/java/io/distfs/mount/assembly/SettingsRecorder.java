package io.distfs.mount.assembly;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.distfs.client.machine.Machine;
import io.distfs.client.machine.MachineSnapshot;
import io.distfs.mount.config.MountKeys;
import io.distfs.mount.config.MountSettings;
import io.distfs.mount.state.MountState;
import io.distfs.mount.state.RecordedSettings;
import io.distfs.shared.config.Config;
import io.distfs.shared.config.ConfigKey;
import io.distfs.shared.error.FsException;
import io.distfs.shared.sizing.Hardware;
import io.distfs.shared.sizing.JavaOptions;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Keeps the {@link RecordedSettings} in the mount state equal to those in effect. Thread-safe. */
public final class SettingsRecorder {
  private static final Logger LOG = LoggerFactory.getLogger(SettingsRecorder.class);

  private final String sizes;
  private final List<String> options;
  private final @Nullable Machine machine;
  private final ReentrantLock lock = new ReentrantLock();

  @GuardedBy("lock")
  private final Map<String, String> values;

  private volatile @Nullable MountState state;

  /** Records nothing for a mount without a machine or a state, which has no successor. */
  public SettingsRecorder(MountSettings settings, @Nullable Machine machine) {
    Config config = settings.config();
    this.sizes =
        "memory=%d,block-cache=%d,write-buffer=%d"
            .formatted(
                Hardware.sizes().memoryBytes(),
                config.get(MountKeys.BLOCK_CACHE),
                config.get(MountKeys.WRITE_BUFFER));
    this.options = settings.origin().options();
    this.values = new HashMap<>(config.givenValues());
    this.machine = machine;
  }

  void recordIn(MountState mountState) {
    state = mountState;
    if (machine != null) {
      MachineSnapshot.onChange(machine, this::record);
    }
    record();
  }

  /** Whether the daemon runs with exactly this configuration. */
  public boolean isInEffect(Config config) {
    lock.lock();
    try {
      return values.equals(config.givenValues());
    } finally {
      lock.unlock();
    }
  }

  /** The reloadable keys of this configuration have taken effect. */
  public void reloaded(Config config) {
    Map<String, String> given = config.givenValues();
    lock.lock();
    try {
      for (ConfigKey<?> key : MountKeys.LIVE) {
        values.compute(key.name(), (name, _) -> given.get(name));
      }
    } finally {
      lock.unlock();
    }
    record();
  }

  private void record() {
    MountState target = state;
    if (target == null || machine == null) {
      return;
    }
    String javaOptions = JavaOptions.ofEnvironment().text();
    lock.lock();
    try {
      target.recordSettings(
          new RecordedSettings(sizes, javaOptions, options, values, MachineSnapshot.of(machine)));
    } catch (FsException e) {
      LOG.warn("the current settings are not recorded for a recovery: {}", e.detail());
    } finally {
      lock.unlock();
    }
  }
}
