package io.distfs.shared;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The loaded classes that the JVM writes out as it ends, for later starts to take half the time.
 * Stateless.
 *
 * <p>The JVM does so once, however the program ends, and a run that ends at a mistyped option has
 * loaded next to nothing. So where there is no archive the launcher has it written to a draft,
 * named as the archive and the process id, and removes drafts that nobody has kept.
 */
public final class ClassArchive {
  private static final Logger LOG = LoggerFactory.getLogger(ClassArchive.class);

  /** Set by {@code launch.bash} where this JVM writes a draft. */
  private static final String MISSING = "distfs.missingClassArchive";

  private ClassArchive() {}

  /**
   * Makes this run's draft the archive, by a link, for it is yet to be written. To be called by a
   * program that has done its usual work and is about to end. Only speed hangs on it.
   */
  public static void keep() {
    String missing = System.getProperty(MISSING);
    if (missing == null || Files.exists(Path.of(missing))) {
      return;
    }
    Path archive = Path.of(missing);
    Path draft = Path.of(archive.getFileName() + "." + ProcessHandle.current().pid());
    try {
      Files.deleteIfExists(archive); // the link of a run that was killed before it wrote
      Files.createSymbolicLink(archive, draft);
    } catch (IOException e) {
      LOG.debug("the class archive is left to another run: {}", e.toString());
    }
  }
}
