package io.distfs.server.access;

import io.distfs.shared.error.Errno;
import io.distfs.shared.key.ScopedKey;
import io.distfs.shared.message.BlockRead;
import io.distfs.shared.message.VectorRead;
import io.distfs.shared.route.Call;
import io.distfs.shared.route.Routes;
import io.distfs.shared.transport.Request;
import io.distfs.shared.wire.BlockCodec;
import java.util.List;

/**
 * Lets a scoped key read only what its tickets cover. A slice is read as the stored bytes that hold
 * it, from a replica or through the gateway, and is then cut out of them. Thread-safe.
 */
public record TicketGate(Tickets tickets, Denials denials) {

  /** The handler of {@code BLOCK_READ} behind this gate. */
  public Routes.Handler<BlockRead, BlockRead.Reply> single(
      Routes.Handler<BlockRead, BlockRead.Reply> blocks) {
    return (wanted, call) -> {
      if (isExempt(call.request(), List.of(wanted))) {
        blocks.handle(wanted, call);
        return;
      }
      PermittedRead read = permit(call.request(), wanted);
      blocks.handle(
          read.stored(),
          read.slice() == null
              ? call
              : through(call, List.of(read), stored -> respond(read, stored)));
    };
  }

  /** The handler of {@code BLOCK_READV} behind this gate. */
  public Routes.Handler<VectorRead, VectorRead.Reply> vector(
      Routes.Handler<VectorRead, VectorRead.Reply> blocks) {
    return (wanted, call) -> {
      if (isExempt(call.request(), wanted.ranges())) {
        blocks.handle(wanted, call);
        return;
      }
      List<PermittedRead> reads =
          wanted.ranges().stream().map(range -> permit(call.request(), range)).toList();
      if (reads.stream().allMatch(read -> read.slice() == null)) {
        blocks.handle(wanted, call);
        return;
      }
      SliceVector slices = new SliceVector(reads);
      blocks.handle(slices.stored(), through(call, reads, slices::respond));
    };
  }

  /**
   * A ticket from any other sender is refused: the range of a slice would be taken for a block's.
   */
  private static boolean isExempt(Request request, List<BlockRead> ranges) {
    return request.scoped() == null
        && ranges.stream().allMatch(range -> range.ticket().length() == 0);
  }

  private PermittedRead permit(Request request, BlockRead wanted) {
    ScopedKey key = request.scoped();
    Ticket ticket = key == null ? null : tickets.verify(key, wanted.ticket());
    PermittedRead read = ticket == null ? null : PermittedRead.of(wanted, ticket);
    if (read == null) {
      throw denials.deny(
          request,
          Errno.EACCES,
          "this machine's key has no valid ticket for block " + wanted.block());
    }
    return read;
  }

  private static <R> Call<R> through(
      Call<R> call, List<PermittedRead> reads, SliceResponder.Transform transform) {
    int bytes = reads.stream().mapToInt(PermittedRead::length).sum();
    return new Call<>(
        call.rpc(), call.request(), new SliceResponder(call.responder(), bytes, transform));
  }

  private static SliceResponder.Response respond(
      PermittedRead read, SliceResponder.Response stored) {
    var bytes =
        new PermittedRead.Bytes(BlockCodec.READ_REPLY.decode(stored.header()), stored.views());
    PermittedRead.Bytes cut = read.respond(bytes, () -> read.decode(bytes));
    return new SliceResponder.Response(BlockCodec.READ_REPLY.encode(cut.header()), cut.views());
  }
}
