package io.distfs.integration.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.distfs.server.assembly.ServerParts;
import io.distfs.shared.store.StoreRequest;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The scrub of a store that behaves as some real ones do. */
@InSimulatedTime
class StoreScrubTest {
  private static final int FILES = 7;

  @TempDir private Path directory;

  private StoreRig filled(SimulatedNetwork network) {
    var scenario =
        new Scenario(
            Map.of(Scenario.Knob.SERVERS, 1, Scenario.Knob.REPLICAS, 1),
            List.of(new Step(0, Action.SET_CLASS, 0, 0, 0)));
    StoreRig rig =
        StoreRig.start(
            new Cluster(
                network.simulator,
                scenario,
                directory,
                new Coverage(false),
                () -> ServerParts.USUAL));
    for (int index = 1; index < FILES; index++) {
      rig.upload("f" + index);
    }
    return rig;
  }

  private static String firstObject(StoreRig rig) {
    return rig.objects().keySet().stream()
        .filter(key -> key.contains("/data/"))
        .findFirst()
        .orElseThrow();
  }

  @Test
  void aListingInAnotherOrderCausesNoDownloadAndHidesNoLoss(SimulatedNetwork network) {
    StoreRig rig = filled(network);
    rig.bucket.listsBackwards = true;
    rig.bucket.objects.remove(firstObject(rig));
    rig.bucket.bytesRead = 0;

    assertThat(rig.scrub().detail()).startsWith(FILES + " objects checked, 1 damaged, 0 deleted");
    assertThat(rig.bucket.bytesRead).isLessThan(StoreRig.FILE_BYTES);
  }

  @Test
  void anObjectThatKeepsFailingIsNamedUntilItIsBack(SimulatedNetwork network) {
    StoreRig rig = filled(network);
    var readAll = new StoreRequest.Scrub(ClassChanges.STORE.id(), true);

    rig.bucket.failing.add(firstObject(rig));
    assertThat(rig.run(readAll).detail()).startsWith(FILES + " objects checked, 1 damaged");

    rig.bucket.failing.clear();
    assertThat(rig.run(readAll).detail()).startsWith(FILES + " objects checked, 0 damaged");
    rig.assertReadable("old");
  }

  @Test
  void aFailureOfAllObjectsIsNoDamage(SimulatedNetwork network) {
    StoreRig rig = filled(network);
    rig.bucket.failing.addAll(rig.objects().keySet());

    assertThat(rig.run(new StoreRequest.Scrub(ClassChanges.STORE.id(), true)).detail())
        .contains("store fails")
        .doesNotContain("damaged");
  }

  @Test
  void aStoreThatRefusesAllReadsOfObjectsIsNotTakenForDamage(SimulatedNetwork network) {
    StoreRig rig = filled(network);
    rig.stop();
    rig.restart(); // so that it has read no object
    rig.bucket.failing.addAll(rig.objects().keySet());

    assertThat(rig.run(new StoreRequest.Scrub(ClassChanges.STORE.id(), true)).detail())
        .contains("store fails")
        .doesNotContain("damaged");
  }

  @Test
  void anObjectThatCannotBeDeletedHoldsUpNoOther(SimulatedNetwork network) {
    StoreRig rig = filled(network);
    String stuck = firstObject(rig);
    rig.bucket.failing.add(stuck);
    rig.remove("old");
    IntStream.range(1, FILES).forEach(index -> rig.remove("f" + index));
    Cluster.awaitTrue(() -> rig.queued().size() == FILES, "the queue");

    assertThat(rig.scrub().detail()).contains("store fails");
    assertThat(rig.queued()).containsExactly(stuck);
    assertThat(rig.objects().keySet())
        .filteredOn(key -> key.contains("/data/"))
        .containsExactly(stuck);
  }

  @Test
  void anIdleStoreGetsFewerReadsThanAFreePlanAllows(SimulatedNetwork network) {
    StoreRig rig = filled(network);
    rig.bucket.reads = 0;

    Cluster.sleep(Duration.ofMinutes(6));

    assertThat(rig.bucket.reads * 240).isBetween(1L, 2_500L);
  }

  @Test
  void aReadThatOutlastsTheGatewaysPatienceDownloadsOnce(SimulatedNetwork network) {
    StoreRig rig = filled(network);
    rig.bucket.readTime = Duration.ofSeconds(13);
    rig.bucket.bytesRead = 0;

    rig.assertReadable("old");

    assertThat(rig.bucket.bytesRead).isLessThan(StoreRig.FILE_BYTES * 11L / 10);
  }
}
