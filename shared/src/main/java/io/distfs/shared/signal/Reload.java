package io.distfs.shared.signal;

import io.distfs.shared.config.Config;
import io.distfs.shared.config.ConfigKey;
import io.distfs.shared.error.FsException;
import io.distfs.shared.logging.ProgramLog;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What a program does when it is told to reload: it opens its log files anew, reads its
 * configuration again, and takes over what may change while it runs. A configuration that is wrong
 * changes nothing. Thread-safe.
 */
public final class Reload implements Runnable {
  private static final Logger LOG = LoggerFactory.getLogger(Reload.class);

  private final Config begun;
  private final Supplier<Config> reader;
  private final List<ConfigKey<?>> live;
  private final Consumer<Config> takeOver;
  private final ReentrantLock lock = new ReentrantLock();

  /**
   * @param begun what the program was started with
   * @param reader reads the configuration, or throws an {@link FsException}
   * @param live keys that may change
   * @param takeOver puts those into force, or throws an {@link FsException}
   */
  public Reload(
      Config begun, Supplier<Config> reader, List<ConfigKey<?>> live, Consumer<Config> takeOver) {
    this.begun = begun;
    this.reader = reader;
    this.live = List.copyOf(live);
    this.takeOver = takeOver;
  }

  @Override
  public void run() {
    lock.lock(); // one after the other
    try {
      ProgramLog.reopen();
      Config now = reader.get();
      takeOver.accept(now);
      List<String> later = new ArrayList<>(begun.changed(now));
      live.forEach(key -> later.remove(key.name()));
      LOG.info("reloaded{}", later.isEmpty() ? "" : "; these changes need a restart: " + later);
    } catch (FsException e) {
      LOG.error("not reloaded, keeping the previous configuration: {}", e.detail());
    } catch (RuntimeException e) { // the top of the signal's thread
      LOG.error("not reloaded", e);
    } finally {
      lock.unlock();
    }
  }
}
