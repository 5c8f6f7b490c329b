package io.distfs.integration.simulation;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.ThrowableProxy;
import ch.qos.logback.core.UnsynchronizedAppenderBase;
import io.distfs.integration.simulation.Violation.Invariant;
import io.distfs.shared.error.FsException;
import java.io.IOException;
import java.util.Locale;
import java.util.concurrent.CompletionException;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Takes the product's log during a run. An error with an exception that no fault explains breaks an
 * invariant. Printed, each line has the simulated time and process.
 */
final class RunLog extends UnsynchronizedAppenderBase<ILoggingEvent> {
  private static final double NANOS_PER_SECOND = 1e9;
  private static boolean isPrinted;

  private RunLog() {}

  /** For the rest of this JVM. */
  static void install(@Nullable String level) {
    isPrinted = level != null;
    LoggerContext context = (LoggerContext) LoggerFactory.getILoggerFactory();
    context.reset();
    RunLog log = new RunLog();
    log.setContext(context);
    log.start();
    var root = context.getLogger(Logger.ROOT_LOGGER_NAME);
    root.setLevel(Level.toLevel(level, Level.ERROR));
    root.addAppender(log);
  }

  /** A line of the simulation itself. */
  static void note(Supplier<String> line) {
    SimulatedProcess process = isPrinted ? Simulator.processOfCaller() : null;
    if (process != null) {
      System.out.printf(
          Locale.ROOT,
          "%11.6f %-8s %s%n",
          process.simulator().now() / NANOS_PER_SECOND,
          process,
          line.get());
    }
  }

  static void note(Violation found) {
    if (isPrinted) {
      found.printStackTrace(System.out);
    }
  }

  @Override
  protected void append(ILoggingEvent event) {
    Throwable cause =
        event.getThrowableProxy() instanceof ThrowableProxy proxy ? proxy.getThrowable() : null;
    note(
        () ->
            "%s %s: %s%s"
                .formatted(
                    event.getLevel(),
                    event.getLoggerName().replaceAll(".*\\.", ""),
                    event.getFormattedMessage(),
                    cause == null ? "" : " (" + cause + ")"));
    SimulatedProcess process = Simulator.processOfCaller();
    if (process != null && event.getLevel().equals(Level.ERROR) && isBug(cause)) {
      process
          .simulator()
          .fail(
              new Violation(
                  Invariant.ERRORS, process + " logs: " + event.getFormattedMessage(), cause));
    }
  }

  private static boolean isBug(@Nullable Throwable thrown) {
    return thrown instanceof CompletionException
        ? isBug(thrown.getCause())
        : thrown != null && !(thrown instanceof FsException || thrown instanceof IOException);
  }
}
