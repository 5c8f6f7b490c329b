package io.distfs.client.fake;

import io.distfs.rules.lock.LockQueue;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.id.SessionId;
import io.distfs.shared.message.AwaitLock;
import io.distfs.shared.message.Command;
import io.distfs.shared.message.HeldLock;
import io.distfs.shared.message.Mutation;
import io.distfs.shared.message.Outcome;
import io.distfs.shared.message.WithdrawLock;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Who waits for locks in a fake cluster: the servers' own {@link LockQueue}, judged at once after
 * each change. Guarded by its cluster's lock.
 */
final class LockWaits {
  /** Time stands still: no wait ends by itself. */
  private static final long NOW_NANOS = 0;

  private final LockQueue<CompletableFuture<AwaitLock.Verdict>> queue = new LockQueue<>();
  private final MemoryState state;

  LockWaits(MemoryState state) {
    this.state = state;
  }

  int size() {
    return queue.size();
  }

  void await(AwaitLock wish, CompletableFuture<AwaitLock.Verdict> answer) {
    tell(queue.await(wish, answer, NOW_NANOS));
    judge();
  }

  void withdraw(WithdrawLock wish) {
    tell(queue.withdraw(wish.session(), wish.number()));
    judge();
  }

  void applied(Command command, Outcome outcome) {
    if (command.mutation() instanceof Mutation.SetLock set && outcome.errno() == Errno.OK) {
      queue.granted(command.session(), set.inode(), set.lock()).forEach(LockWaits::tell);
    }
    judge();
  }

  /** Ends every wait with this. */
  void answerAll(AwaitLock.Verdict verdict) {
    queue.clear().forEach(asker -> asker.complete(verdict));
  }

  private void judge() {
    for (SessionId session : queue.sessions()) {
      if (!state.facts().hasSession(session)) {
        FsException gone = new FsException(Errno.ESTALE, "session " + session + " is gone");
        queue.endSession(session).forEach(told -> told.asker().completeExceptionally(gone));
      }
    }
    queue.beginRound();
    Map<InodeId, Set<HeldLock>> granted = new HashMap<>();
    queue.inodes().forEach(inode -> granted.put(inode, new LinkedHashSet<>(state.locks(inode))));
    queue.judge(granted, NOW_NANOS).forEach(LockWaits::tell);
  }

  private static void tell(LockQueue.@Nullable Told<CompletableFuture<AwaitLock.Verdict>> told) {
    if (told != null) {
      told.asker().complete(told.verdict());
    }
  }
}
