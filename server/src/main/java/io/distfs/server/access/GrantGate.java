package io.distfs.server.access;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.distfs.rules.query.KeyGrants;
import io.distfs.rules.row.MetaStore;
import io.distfs.server.metadata.MetadataState;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.id.BlockId;
import io.distfs.shared.key.ScopedKey;
import io.distfs.shared.message.BlockAbandon;
import io.distfs.shared.route.Routes;
import io.distfs.shared.runtime.Scheduler;
import io.distfs.shared.transport.ErrorResponses;
import io.distfs.shared.transport.Request;
import io.distfs.shared.transport.RequestHandler;
import io.distfs.shared.transport.Responder;
import io.distfs.shared.wire.Empty;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Lets a scoped key upload and abandon only blocks whose IDs are unused in an open grant of its
 * own. The first server of a chain decides, by its own state. If that has not seen the grant yet,
 * the key's uploads wait in order until the server has caught up. Clients prefetch grants, so that
 * is rare. Thread-safe; handlers never block.
 */
public final class GrantGate {
  /** Of one key. Their payloads count against their connections. */
  private static final int WAITING_MAX = 4096;

  private final MetadataState state;
  private final Supplier<CompletableFuture<Void>> catchUp;
  private final Denials denials;
  private final ReentrantLock lock = Scheduler.current().newLock();

  /**
   * By the key's number. An upload stays in its queue until it is handed on, so none overtakes it.
   */
  @GuardedBy("lock")
  private final Map<Integer, Queue<Upload>> waiting = new HashMap<>();

  private record Upload(
      ScopedKey key,
      List<BlockId> blocks,
      Request request,
      Responder responder,
      RequestHandler handler) {
    void fail(FsException error) {
      request.payload().close();
      responder.fail(error.errno(), error.detail());
    }
  }

  private enum Verdict {
    GRANTED,
    REFUSED,
    UNSEEN
  }

  /**
   * {@code catchUp} completes when the state has all that was committed at its call, or fails
   * within seconds.
   */
  public GrantGate(
      MetadataState state, Supplier<CompletableFuture<Void>> catchUp, Denials denials) {
    this.state = state;
    this.catchUp = catchUp;
    this.denials = denials;
  }

  /** A handler of uploads behind this gate. The function decodes the IDs in a header. */
  public RequestHandler uploads(
      Function<ByteBuffer, List<BlockId>> blocksOf, RequestHandler handler) {
    return (request, responder) -> {
      ScopedKey key = request.scoped();
      if (key == null) {
        handler.handle(request, responder);
        return;
      }
      Upload upload;
      try {
        upload =
            new Upload(
                key, blocksOf.apply(request.header().duplicate()), request, responder, handler);
      } catch (FsException e) {
        request.payload().close();
        throw e;
      }
      if (!enqueue(upload, false) && !pass(upload, false)) {
        boolean _ = enqueue(upload, true);
      }
    };
  }

  /** The handler of {@code BLOCK_ABANDON} behind this gate. A stale state could miss the commit. */
  public Routes.Handler<BlockAbandon, Empty> abandons(
      Executor pool, Function<BlockAbandon, Empty> service) {
    return (abandon, call) -> {
      ScopedKey key = call.request().scoped();
      if (key == null) {
        call.continueOn(pool, () -> call.reply(service.apply(abandon)));
        return;
      }
      call.replyLater(
          catchUp
              .get()
              .thenApplyAsync(
                  _ -> {
                    if (judge(key, List.of(abandon.block())) != Verdict.GRANTED) {
                      throw refusal(call.request(), List.of(abandon.block()));
                    }
                    return service.apply(abandon);
                  },
                  pool));
    };
  }

  /** Returns false, with nothing done, if the key has no queue and none is to begin. */
  private boolean enqueue(Upload upload, boolean begins) {
    int ahead;
    lock.lock();
    try {
      Queue<Upload> queue =
          begins
              ? waiting.computeIfAbsent(upload.key.number(), _ -> new ArrayDeque<>())
              : waiting.get(upload.key.number());
      if (queue == null) {
        return false;
      }
      ahead = queue.size();
      if (ahead < WAITING_MAX) {
        queue.add(upload);
      }
    } finally {
      lock.unlock();
    }
    if (ahead == 0) {
      awaitState(upload.key.number());
    } else if (ahead >= WAITING_MAX) {
      upload.fail(notCaughtUp());
    }
    return true;
  }

  private void awaitState(int key) {
    int covered = queued(key).size();
    var _ = catchUp.get().whenComplete((_, error) -> drain(key, covered, error == null));
  }

  /** The first uploads were queued before the catch-up began. A later one may need another. */
  private void drain(int key, int covered, boolean isCurrent) {
    Upload next = queued(key).getFirst();
    for (int done = 0; next != null; done++) {
      if (!pass(next, isCurrent && done < covered)) {
        if (done >= covered) {
          awaitState(key);
          return;
        }
        next.fail(notCaughtUp());
      }
      next = advance(key);
    }
  }

  private List<Upload> queued(int key) {
    lock.lock();
    try {
      return List.copyOf(Objects.requireNonNull(waiting.get(key)));
    } finally {
      lock.unlock();
    }
  }

  /** Removes the first upload of a key, and returns the next. */
  private @Nullable Upload advance(int key) {
    lock.lock();
    try {
      Queue<Upload> queue = Objects.requireNonNull(waiting.get(key));
      queue.remove();
      if (queue.isEmpty()) {
        waiting.remove(key);
      }
      return queue.peek();
    } finally {
      lock.unlock();
    }
  }

  /** Hands an upload on or refuses it; false if that takes a newer state. */
  private boolean pass(Upload upload, boolean isCurrent) {
    Verdict verdict;
    try {
      verdict = judge(upload.key, upload.blocks);
    } catch (FsException e) {
      upload.fail(e);
      return true;
    }
    if (verdict == Verdict.GRANTED) {
      ErrorResponses.guard(
          upload.request.kind(),
          upload.responder,
          () -> upload.handler.handle(upload.request, upload.responder));
    } else if (verdict == Verdict.REFUSED || isCurrent) {
      upload.fail(refusal(upload.request, upload.blocks));
    } else {
      return false;
    }
    return true;
  }

  private Verdict judge(ScopedKey key, List<BlockId> blocks) {
    try (MetaStore.Snapshot snapshot = state.snapshot()) {
      KeyGrants grants = new KeyGrants(snapshot, key);
      for (BlockId block : blocks) {
        if (!grants.hasUnused(block)) {
          return grants.isAhead(block) ? Verdict.UNSEEN : Verdict.REFUSED;
        }
      }
      return Verdict.GRANTED;
    }
  }

  private FsException refusal(Request request, List<BlockId> blocks) {
    return denials.deny(
        request,
        Errno.EACCES,
        "blocks " + blocks + " are not unused in a grant of this machine's key");
  }

  private static FsException notCaughtUp() {
    return new FsException(
        Errno.EAGAIN, "this server has not caught up with the leader; try again");
  }
}
