package io.distfs.integration.nemesis;

import io.distfs.integration.harness.OwnMachine;
import io.distfs.integration.harness.SourceEdit;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Rounds one after the other. They share a cluster, which has the traces of all that went wrong
 * before, until a server has lost its disk in one or something was wrong. Used by one thread.
 */
final class Series implements AutoCloseable {
  private final Path folder;
  private final @Nullable PlantedBug bug;
  private @Nullable Ensemble ensemble;

  /**
   * @param folder for the servers' disks
   * @param bug what the servers get wrong; null for the product's
   */
  Series(Path folder, @Nullable PlantedBug bug) {
    this.folder = folder;
    this.bug = bug;
  }

  /**
   * Plays a round.
   *
   * @param kept where history and logs go
   * @param next the round after it; null if there is none
   * @return what is wrong, a text each
   */
  List<String> play(Scenario scenario, @Nullable Scenario next, Path kept)
      throws IOException, InterruptedException {
    boolean isLast =
        bug != null
            || scenario.losesDisk()
            || next == null
            || next.servers() != scenario.servers()
            || next.has(Fault.Kind.OLD_FOLDER);
    Ensemble running = ensemble;
    if (running == null) {
      running = begin(scenario);
      ensemble = running;
    }
    List<String> wrong = new Round(scenario, running, bug).run(kept, isLast);
    if (!wrong.isEmpty() || isLast) {
      close();
    }
    return wrong;
  }

  private Ensemble begin(Scenario scenario) throws IOException {
    List<String> prefix = new ArrayList<>();
    if (bug != null || scenario.has(Fault.Kind.OLD_FOLDER)) {
      prefix.addAll(OwnMachine.java(PlantedServer.class));
      prefix.add(bug == null ? PlantedServer.NO_BUG : bug.name());
    }
    if (bug != null && !bug.edits().isEmpty()) {
      Path edited = Files.createTempDirectory(folder, "classes");
      SourceEdit.compile(bug.edits(), edited);
      int classPath = prefix.indexOf("-cp") + 1;
      prefix.set(classPath, edited + File.pathSeparator + prefix.get(classPath));
    }
    return new Ensemble(
        Files.createTempDirectory(folder, "cluster"), scenario.servers(), prefix, bug == null);
  }

  @Override
  public void close() {
    Ensemble last = ensemble;
    if (last != null) {
      ensemble = null;
      last.close();
    }
  }
}
