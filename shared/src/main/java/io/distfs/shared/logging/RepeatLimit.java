package io.distfs.shared.logging;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.spi.ILoggingEvent;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.locks.ReentrantLock;

/**
 * Leaves out what is logged over and over, as during an outage. Of each message, whatever its
 * values, the first ten of a minute are let through; as long as there are more, one a minute.
 * Errors without a stack trace always are: each may name something that is lost. So are lines
 * marked {@link ProgramLog#UNLIMITED}. Thread-safe.
 */
final class RepeatLimit {
  static final int LEAVE_OUT = -1;

  private static final int FIRST_MAX = 10;
  private static final long WINDOW_MILLIS = 60_000;

  /** Messages are constants of the program; a library may make them up. */
  private static final int MESSAGES_MAX = 1000;

  private final ReentrantLock lock = new ReentrantLock();
  private final Map<String, Window> windows = new HashMap<>();

  /** How often one message came since a time. Guarded by {@code lock}. */
  private static final class Window {
    private long began;
    private int allowed = FIRST_MAX;
    private int let;
    private int leftOut;
  }

  /** How many like this were left out since the last that was not; or {@link #LEAVE_OUT}. */
  int leftOutBefore(ILoggingEvent event) {
    if (event.getLevel().isGreaterOrEqual(Level.ERROR) && event.getThrowableProxy() == null) {
      return 0;
    }
    if (event.getMarkerList() != null && event.getMarkerList().contains(ProgramLog.UNLIMITED)) {
      return 0;
    }
    lock.lock();
    try {
      if (windows.size() >= MESSAGES_MAX) {
        windows.clear();
      }
      String message = event.getLoggerName() + event.getMessage();
      return passed(windows.computeIfAbsent(message, _ -> new Window()), event.getTimeStamp());
    } finally {
      lock.unlock();
    }
  }

  private static int passed(Window window, long now) {
    if (now - window.began >= WINDOW_MILLIS || now < window.began) {
      window.began = now;
      window.allowed = window.leftOut > 0 ? 1 : FIRST_MAX;
      window.let = 0;
    }
    if (window.let >= window.allowed) {
      window.leftOut++;
      return LEAVE_OUT;
    }
    window.let++;
    int before = window.leftOut;
    window.leftOut = 0;
    return before;
  }
}
