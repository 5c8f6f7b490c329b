package io.distfs.shared.logging;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.Appender;
import ch.qos.logback.core.ConsoleAppender;
import ch.qos.logback.core.OutputStreamAppender;
import io.distfs.shared.error.FsException;
import java.io.OutputStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import org.slf4j.LoggerFactory;
import org.slf4j.Marker;
import org.slf4j.MarkerFactory;

/**
 * The log of this process. Until told otherwise it goes to standard error, as the logback-*.xml of
 * the program has it. Thread-safe.
 */
public final class ProgramLog {
  /** Marks a line that is written however often its message repeats. */
  public static final Marker UNLIMITED = MarkerFactory.getMarker("UNLIMITED");

  /** What they warn of in their work, such as a peer that is down, we tell in our own words. */
  private static final List<String> CHATTY =
      List.of("com.alipay.sofa.jraft", "io.netty.util.internal.MacAddressUtil");

  private ProgramLog() {}

  /** From now on this much is logged. */
  public static void verbosity(Verbosity verbosity) {
    root().setLevel(Level.toLevel(verbosity.name()));
    for (String library : CHATTY) {
      logger(library).setLevel(verbosity == Verbosity.DEBUG ? Level.INFO : Level.ERROR);
    }
  }

  /**
   * From now on everything is logged to a file, and nothing to standard error. The log and its
   * predecessors together take at most six times 16 MiB.
   *
   * @throws FsException EACCES if the file cannot be written; all stays as it was
   */
  public static void toFile(Path file, LogFile.Readers readers) {
    replaceAppenders(LogFile.open(file, new LineEncoder(LineEncoder.Form.FILE), readers));
  }

  /** From now on everything is logged to standard error. */
  public static void toStandardError() {
    ConsoleAppender<ILoggingEvent> appender = new ConsoleAppender<>();
    appender.setTarget("System.err");
    toStream(appender, new LineEncoder());
  }

  /** From now on everything is logged to this stream, which the journal reads. */
  public static void toJournal(OutputStream journal) {
    OutputStreamAppender<ILoggingEvent> appender = new OutputStreamAppender<>();
    appender.setOutputStream(journal);
    toStream(appender, new LineEncoder(LineEncoder.Form.JOURNAL));
  }

  private static void toStream(OutputStreamAppender<ILoggingEvent> appender, LineEncoder encoder) {
    encoder.setContext(context());
    encoder.start();
    appender.setContext(context());
    appender.setEncoder(encoder);
    appender.start();
    replaceAppenders(appender);
  }

  /** Everything logged under a name goes to a file of its own, for its owner, and nowhere else. */
  public static void separately(String loggerName, Path file) {
    Logger apart = logger(loggerName);
    apart.setAdditive(false);
    apart.setLevel(Level.INFO);
    apart.addAppender(
        LogFile.open(file, new LineEncoder(LineEncoder.Form.BARE), LogFile.Readers.OWNER));
  }

  /** Opens all log files anew, under their names: those that are open may have been renamed. */
  public static void reopen() {
    for (Logger logger : context().getLoggerList()) {
      for (Appender<ILoggingEvent> appender : appenders(logger)) {
        if (appender instanceof LogFile file) {
          file.reopen();
        }
      }
    }
  }

  private static void replaceAppenders(Appender<ILoggingEvent> next) {
    Logger root = root();
    List<Appender<ILoggingEvent>> before = appenders(root);
    root.addAppender(next); // first: what others log meanwhile must go somewhere
    for (Appender<ILoggingEvent> old : before) {
      root.detachAppender(old);
      old.stop();
    }
  }

  private static List<Appender<ILoggingEvent>> appenders(Logger logger) {
    List<Appender<ILoggingEvent>> all = new ArrayList<>();
    Iterator<Appender<ILoggingEvent>> each = logger.iteratorForAppenders();
    each.forEachRemaining(all::add);
    return all;
  }

  private static Logger root() {
    return logger(org.slf4j.Logger.ROOT_LOGGER_NAME);
  }

  private static Logger logger(String name) {
    return context().getLogger(name);
  }

  static LoggerContext context() {
    return (LoggerContext) LoggerFactory.getILoggerFactory();
  }
}
