package io.distfs.server.metadata;

import io.distfs.server.raft.ReplicatedState;
import io.distfs.shared.cluster.HostPort;
import io.distfs.shared.id.ServerId;
import io.distfs.shared.message.Command;
import io.distfs.shared.wire.CommandCodec;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** A state that carries out other commands than stand in the log, as one with a fault would. */
public class RewrittenLog implements ReplicatedState {
  private final ReplicatedState inner;
  private final UnaryOperator<Command> change;

  /** Over a state, with what becomes of each command. */
  public RewrittenLog(ReplicatedState inner, UnaryOperator<Command> change) {
    this.inner = inner;
    this.change = change;
  }

  @Override
  public @Nullable HostPort address(ServerId server) {
    return inner.address(server);
  }

  @Override
  public Object apply(long index, ByteBuffer entry) {
    Batch batch = BatchCodec.decode(entry);
    List<ByteBuffer> commands = new ArrayList<>();
    for (ByteBuffer command : batch.commands()) {
      commands.add(CommandCodec.encode(change.apply(CommandCodec.decode(command))));
    }
    return inner.apply(index, BatchCodec.encode(new Batch(batch.time(), commands)));
  }

  @Override
  public long appliedIndex() {
    return inner.appliedIndex();
  }

  @Override
  public void saveSnapshot(Path folder) throws IOException {
    inner.saveSnapshot(folder);
  }

  @Override
  public void loadSnapshot(Path folder) throws IOException {
    inner.loadSnapshot(folder);
  }

  @Override
  public void leadershipBegan(long term) {
    inner.leadershipBegan(term);
  }

  @Override
  public void leadershipEnded() {
    inner.leadershipEnded();
  }
}
