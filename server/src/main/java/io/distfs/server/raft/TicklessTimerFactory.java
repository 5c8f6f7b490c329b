package io.distfs.server.raft;

import com.alipay.sofa.jraft.util.SPI;
import com.alipay.sofa.jraft.util.timer.DefaultRaftTimerFactory;
import com.alipay.sofa.jraft.util.timer.DefaultTimer;
import com.alipay.sofa.jraft.util.timer.Timer;

/**
 * Gives JRaft timers that sleep until a timeout is due. Its timer wheels tick every millisecond,
 * and a member has five. Found by JRaft through {@code META-INF/services}. Thread-safe.
 */
@SPI(priority = 10)
public final class TicklessTimerFactory extends DefaultRaftTimerFactory {
  /** Called by JRaft's loader. */
  public TicklessTimerFactory() {}

  @Override
  public Timer createTimer(String name) {
    return new DefaultTimer(1, name);
  }
}
