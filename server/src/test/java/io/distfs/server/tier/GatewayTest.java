package io.distfs.server.tier;

import static org.assertj.core.api.Assertions.assertThat;

import io.distfs.rules.row.Level;
import io.distfs.server.disk.TestDisks;
import io.distfs.server.leader.WalkRig;
import io.distfs.server.replication.ReplicaReader;
import io.distfs.shared.error.Errno;
import io.distfs.shared.fs.BlockInfo;
import io.distfs.shared.fs.Location;
import io.distfs.shared.fs.ObjectId;
import io.distfs.shared.fs.StorageClass;
import io.distfs.shared.id.BlockId;
import io.distfs.shared.id.ServerId;
import io.distfs.shared.message.BlockRead;
import io.distfs.shared.route.Call;
import io.distfs.shared.transport.BlockRpcs;
import io.distfs.shared.transport.MessageKind;
import io.distfs.shared.transport.Payload;
import io.distfs.shared.transport.Request;
import io.distfs.shared.transport.Responder;
import io.distfs.shared.transport.RpcClient;
import io.distfs.shared.wire.MoveCodec;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class GatewayTest {
  private static final int LENGTH = 64 << 10;
  private static final BlockId BLOCK = new BlockId(1L << 40);

  private final Queue<Runnable> retries = new ArrayDeque<>();
  private boolean hasMemory;
  private int replies;

  private final class Client implements Responder {
    @Override
    public void reply(ByteBuffer header, Payload payload) {
      payload.close();
      replies++;
    }

    @Override
    public void fail(Errno errno, String message) {
      throw new AssertionError(message);
    }

    @Override
    public void redirect(@Nullable ServerId leader) {
      throw new AssertionError();
    }

    @Override
    public boolean reserve(int bytes, Runnable retry) {
      if (!hasMemory) {
        retries.add(retry);
      }
      return hasMemory;
    }
  }

  @Test
  void readWhoseReservationHasExpiredWaitsForMemory(@TempDir Path directory) throws IOException {
    try (WalkRig rig = new WalkRig(directory.resolve("state"), Level.SCALE);
        TestDisks disks = new TestDisks(directory.resolve("data"))) {
      Gateway gateway = gateway(rig, disks);
      Request request =
          new Request(MessageKind.BLOCK_READ, ByteBuffer.allocate(0), Payload.empty(), null, null);

      gateway.take(
          new BlockRead(BLOCK, 0, LENGTH), new Call<>(BlockRpcs.BLOCK_READ, request, new Client()));
      assertThat(gateway.bytes()).isZero();

      hasMemory = true;
      retries.remove().run();
      assertThat(replies).isOne();
    }
  }

  private static Gateway gateway(WalkRig rig, TestDisks disks) {
    ServerId self = new ServerId(1);
    ObjectId object = new ObjectId(rig.context.state().clusterMap().cluster(), BLOCK, 1, 1);
    BlockInfo row =
        new BlockInfo(BLOCK, 2 * LENGTH, 1, List.of(self), 1)
            .at(new Location.Stored(new StorageClass.InStore("cold"), object, false), List.of());
    RpcClient noPeers =
        (RpcClient)
            Proxy.newProxyInstance(
                RpcClient.class.getClassLoader(),
                new Class<?>[] {RpcClient.class},
                (_, method, _) -> {
                  throw new AssertionError(method);
                });
    return new Gateway(
        new BlockRows(
            rig.context.raft(),
            rig.context.state(),
            (_, _, _, _) -> CompletableFuture.completedFuture(MoveCodec.ROW.encode(row))),
        new ReplicaReader(
            self,
            _ -> null,
            noPeers,
            disks.array,
            (_, _, _, length) -> ByteBuffer.allocate(length)),
        Runnable::run,
        _ -> Runnable::run);
  }
}
