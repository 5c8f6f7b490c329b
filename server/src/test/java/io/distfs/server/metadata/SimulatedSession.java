package io.distfs.server.metadata;

import io.distfs.server.metadata.SimulatedLeader.Sender;
import io.distfs.shared.fs.ByteString;
import io.distfs.shared.fs.Credentials;
import io.distfs.shared.fs.FileName;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.id.SessionId;
import io.distfs.shared.key.Scope;
import io.distfs.shared.key.ScopedKey;
import io.distfs.shared.message.Command;
import io.distfs.shared.message.Generation;
import io.distfs.shared.message.KeepAlive;
import io.distfs.shared.message.LeasedKeepAlive;
import io.distfs.shared.message.Mutation;
import io.distfs.shared.message.Outcome;
import io.distfs.shared.message.Result;
import io.distfs.shared.transport.MessageKind;
import io.distfs.shared.wire.CommandCodec;
import io.distfs.shared.wire.LeaseCodec;
import io.distfs.shared.wire.OutcomeCodec;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** An open session of a {@link SimulatedLeader}. */
public final class SimulatedSession {
  public final SessionId id;
  private final SimulatedLeader leader;
  private final Sender sender;
  private long applied;

  public SimulatedSession(SimulatedLeader leader, Sender sender) {
    this.leader = leader;
    this.sender = sender;
    Outcome opened =
        OutcomeCodec.decode(
            leader.call(sender, MessageKind.MUTATE, opening(sender.holder().scoped())));
    this.id = ((Result.SessionOpened) opened.result()).session();
  }

  public static ByteBuffer opening() {
    return opening(null);
  }

  private static ByteBuffer opening(@Nullable ScopedKey key) {
    Scope scope = key == null ? null : key.scope();
    return CommandCodec.encode(
        Command.system(new Mutation.OpenSession(UUID.randomUUID(), ByteString.EMPTY, scope)));
  }

  public ByteBuffer call(MessageKind kind, ByteBuffer header) {
    return leader.call(sender, kind, header);
  }

  public Outcome mutate(Mutation mutation) {
    Command command = new Command(id, applied + 1, applied + 1, mutation);
    Outcome outcome = OutcomeCodec.decode(call(MessageKind.MUTATE, CommandCodec.encode(command)));
    applied++;
    return outcome;
  }

  public LeasedKeepAlive.Reply keepAlive() {
    return keepAlive(
        new LeasedKeepAlive(id, Generation.NONE, 0, false, KeepAlive.NO_POSITION, false, false));
  }

  public LeasedKeepAlive.Reply keepAlive(LeasedKeepAlive request) {
    return LeaseCodec.KEEP_ALIVE_REPLY.decode(
        call(MessageKind.LEASED_KEEP_ALIVE, LeaseCodec.KEEP_ALIVE.encode(request)));
  }

  public InodeId grantInode() {
    return new InodeId(((Result.Granted) mutate(new Mutation.GrantInodes(1)).result()).first());
  }

  public Outcome create(String name, InodeId inode) {
    return mutate(
        new Mutation.MakeNode(
            InodeId.ROOT,
            FileName.of(name),
            inode,
            0100644,
            0,
            ByteString.EMPTY,
            Credentials.ROOT,
            true));
  }

  public Outcome reportHeld(InodeId... held) {
    return mutate(new Mutation.ReportHeld(leader.facts().orphanSequence(), List.of(held)));
  }
}
