package io.distfs.client.vfs;

import static org.assertj.core.api.Assertions.assertThat;

import io.distfs.client.fake.FakeCluster;
import io.distfs.shared.fs.AttributeChange;
import io.distfs.shared.fs.Credentials;
import io.distfs.shared.message.Command;
import io.distfs.shared.message.Mutation;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * Files in more pieces than the servers cut with one command. Without leases, since write-behind
 * relies on a real server's limit.
 */
class ManyPiecesTest {
  private static final int PIECES = 100;
  private static final int LENGTH = 70_000;

  private final FakeCluster cluster = new FakeCluster(3);
  private TestClient client;
  private byte[] bytes;

  @BeforeEach
  void writeInPieces() {
    client = TestClient.library(cluster);
    Vfs.OpenFile file = client.create("f");
    bytes = TestClient.random(1, PIECES * LENGTH);
    client.write(file, 0, bytes);
    client.vfs.release(file);
    Vfs.OpenFile again = client.open("f");
    for (int i = 0; i < PIECES; i += 2) {
      client.write(again, (long) i * LENGTH, Arrays.copyOfRange(bytes, i * LENGTH, i * LENGTH + 9));
      client.vfs.sync(again, false);
    }
    client.vfs.release(again);
    cluster.cutsMax(PIECES / 4);
  }

  @AfterEach
  void close() {
    client.close();
  }

  @Test
  void areTruncatedFromTheirEndStepByStep() {
    List<Long> sizes = Collections.synchronizedList(new ArrayList<>());
    cluster.faults =
        message -> {
          if (message instanceof Command command
              && command.mutation() instanceof Mutation.SetAttributes set) {
            sizes.add(set.change().size());
          }
          return FakeCluster.Fault.NONE;
        };
    Vfs.OpenFile file = client.open("f");
    client.vfs.setAttributes(file.inode(), AttributeChange.ofSize(12_345), Credentials.ROOT);
    assertThat(client.read(file, 0, LENGTH)).isEqualTo(Arrays.copyOf(bytes, 12_345));
    client.vfs.release(file);
    assertThat(cluster.attributes(file.inode()).size()).isEqualTo(12_345);
    assertThat(sizes).hasSizeGreaterThan(4).endsWith(12_345L);
  }

  @Test
  void areOverwrittenAtOnce() {
    Vfs.OpenFile file = client.open("f");
    byte[] fresh = TestClient.random(2, bytes.length);
    client.write(file, 0, fresh);
    client.vfs.sync(file, false);
    assertThat(client.read(file, 0, fresh.length)).isEqualTo(fresh);
    client.vfs.release(file);
  }
}
