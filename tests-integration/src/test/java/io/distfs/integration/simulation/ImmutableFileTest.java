package io.distfs.integration.simulation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distfs.client.vfs.Vfs;
import io.distfs.shared.fs.Credentials;
import io.distfs.shared.fs.InodeFlags;
import io.distfs.shared.id.InodeId;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** {@code chattr +i} on a file that is open for writing. */
@InSimulatedTime
class ImmutableFileTest {
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void writesFailUntilTheFlagIsCleared(
      boolean isSetElsewhere, SimulatedNetwork network, @TempDir Path directory) {
    Cluster cluster = Cluster.started(network, directory, "servers 3");
    CrowdMember writer = new CrowdMember(cluster, 0, CrowdMember.Type.MOUNT);
    CrowdMember setter =
        isSetElsewhere ? new CrowdMember(cluster, 1, CrowdMember.Type.MOUNT) : writer;
    Cluster.sleep(Duration.ofSeconds(5));
    InodeId file = writer.create(InodeId.ROOT, "file");
    Vfs.OpenFile open =
        writer.call(vfs -> vfs.open(file, SimulatedKernel.READ_WRITE, Credentials.ROOT));
    Runnable append = () -> writer.run(vfs -> vfs.write(open, Vfs.AT_END, ByteBuffer.allocate(1)));

    setter.run(vfs -> vfs.setFlags(file, InodeFlags.IMMUTABLE, Credentials.ROOT));
    if (isSetElsewhere) { // its commit tells the writer of the flag
      append.run();
    }
    long size = setter.call(vfs -> vfs.getAttributes(file)).size();
    assertThatThrownBy(append::run).hasMessageContaining("EPERM");
    assertThatThrownBy(() -> writer.run(vfs -> vfs.allocate(open, 0, 0, 100)))
        .hasMessageContaining("EPERM");
    assertThatThrownBy(() -> writer.run(vfs -> vfs.copyRange(open, 0, open, 100, 1)))
        .hasMessageContaining("EPERM");

    setter.run(vfs -> vfs.setFlags(file, 0, Credentials.ROOT));
    append.run();
    assertThat(setter.call(vfs -> vfs.getAttributes(file)).size()).isEqualTo(size + 1);
  }
}
