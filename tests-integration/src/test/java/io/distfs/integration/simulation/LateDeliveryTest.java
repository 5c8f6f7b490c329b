package io.distfs.integration.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.distfs.client.vfs.Vfs;
import io.distfs.rules.row.LateDeliveryTable;
import io.distfs.shared.fs.AttributeChange;
import io.distfs.shared.fs.Credentials;
import io.distfs.shared.id.InodeId;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A mount is paused beyond its session timeout with an unsent chmod, and another one reads. */
@InSimulatedTime
class LateDeliveryTest {
  private static final int COMMITTED = 0600;
  private static final int UNSENT = 0640;
  private static final Duration SETTLING = Duration.ofSeconds(5);

  @TempDir private Path directory;

  private final class Absence {
    final Cluster cluster;
    final CrowdMember writer;
    final CrowdMember reader;
    final CrowdMember bystander;
    final InodeId file;
    final InodeId unrelated;

    Absence(SimulatedNetwork network, CrowdMember.Type ofWriter, CrowdMember.Type ofReader) {
      cluster = Cluster.started(network, directory, "session_seconds 20");
      writer = new CrowdMember(cluster, 0, ofWriter);
      reader = new CrowdMember(cluster, 1, ofReader);
      bystander = new CrowdMember(cluster, 2, CrowdMember.Type.MOUNT);
      file = writer.create(InodeId.ROOT, "file");
      unrelated = writer.create(InodeId.ROOT, "unrelated");
      Cluster.sleep(SETTLING);
      chmod(writer, file, COMMITTED);
      chmod(writer, file, UNSENT);
      writer.process.pause();
    }

    Absence(SimulatedNetwork network) {
      this(network, CrowdMember.Type.MOUNT, CrowdMember.Type.MOUNT);
    }

    int readMode() {
      return reader.call(vfs -> vfs.getAttributes(file)).mode() & 0777;
    }

    void failOver() {
      cluster.log.transfer(Objects.requireNonNull(cluster.log.leader()), null);
      Cluster.sleep(SETTLING);
    }

    void assertDelivers(boolean delivers) {
      writer.process.resume();
      Cluster.sleep(SETTLING);
      assertThat(readMode()).isEqualTo(delivers ? UNSENT : COMMITTED);
      assertThat(writer.hasLostSession).isEqualTo(!delivers);
      assertThat(LateDeliveryTable.missed(cluster.witness.rows())).isEmpty();
    }
  }

  private static void chmod(CrowdMember by, InodeId inode, int mode) {
    var _ =
        by.call(vfs -> vfs.setAttributes(inode, AttributeChange.ofMode(mode), Credentials.ROOT));
  }

  @ParameterizedTest
  @EnumSource
  void onlyTheReadOfAReleasedMountEndsTheSession(
      CrowdMember.Type reader, SimulatedNetwork network) {
    Absence absence = new Absence(network, CrowdMember.Type.MOUNT, reader);
    assertThat(absence.readMode()).isEqualTo(COMMITTED);
    absence.assertDelivers(reader != CrowdMember.Type.OLD_MOUNT);
  }

  @Test
  void anyReadEndsTheSessionOfAReleasedMount(SimulatedNetwork network) {
    Absence absence = new Absence(network, CrowdMember.Type.OLD_MOUNT, CrowdMember.Type.MOUNT);
    assertThat(absence.readMode()).isEqualTo(COMMITTED);
    absence.assertDelivers(false);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void theNextLeaderTellsReadersFromOthers(boolean isByReader, SimulatedNetwork network) {
    Absence absence = new Absence(network);
    assertThat(absence.readMode()).isEqualTo(COMMITTED);
    absence.failOver();
    chmod(isByReader ? absence.reader : absence.bystander, absence.unrelated, 0700);
    absence.assertDelivers(!isByReader);
  }

  @Test
  void whatWasWrittenBehindBeforeTheReadIsNoConflict(SimulatedNetwork network) {
    Absence absence = new Absence(network);
    Cluster.sleep(Duration.ofSeconds(25));
    chmod(absence.reader, absence.unrelated, 0700);
    chmod(absence.reader, absence.unrelated, 0750);
    assertThat(absence.readMode()).isEqualTo(COMMITTED);
    absence.assertDelivers(true);
  }

  @Test
  void aChangeThatTheReaderHasYetToSendIsAConflict(SimulatedNetwork network) {
    Absence absence = new Absence(network);
    Cluster.sleep(Duration.ofSeconds(25));
    chmod(absence.reader, absence.unrelated, 0700);
    assertThat(absence.readMode()).isEqualTo(COMMITTED);
    chmod(absence.reader, absence.unrelated, 0750);
    absence.reader.process.pause();
    absence.writer.process.resume();
    Cluster.sleep(Duration.ofSeconds(15)); // the reader's leases expire, but it is not stale
    absence.reader.process.resume();
    absence.assertDelivers(false);
  }

  @Test
  void aDeadReaderOnlyDelaysTheReturn(SimulatedNetwork network) {
    Absence absence = new Absence(network);
    Cluster.sleep(Duration.ofSeconds(25));
    chmod(absence.reader, absence.unrelated, 0700);
    assertThat(absence.readMode()).isEqualTo(COMMITTED);
    absence.reader.process.pause();
    absence.writer.process.resume();
    absence.writer.run(Vfs::syncAll);
    absence.reader.process.resume();
    absence.assertDelivers(true);
  }
}
