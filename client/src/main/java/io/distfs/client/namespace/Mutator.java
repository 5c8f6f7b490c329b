package io.distfs.client.namespace;

import io.distfs.client.behind.Foreseen;
import io.distfs.client.behind.WriteBehind;
import io.distfs.client.clock.ClientClock;
import io.distfs.client.file.CloseOrder;
import io.distfs.client.file.FileServices;
import io.distfs.client.lease.Name;
import io.distfs.client.lease.WriteLeases;
import io.distfs.client.loss.LossLedger;
import io.distfs.client.meta.MetadataClient;
import io.distfs.rules.inode.Effect;
import io.distfs.rules.inode.Prediction;
import io.distfs.shared.fs.Attributes;
import io.distfs.shared.fs.FileType;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.message.Footprint;
import io.distfs.shared.message.LeasedKeepAlive;
import io.distfs.shared.message.Mutation;
import io.distfs.shared.message.MutationKind;
import io.distfs.shared.message.Result;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The path of namespace mutations: write behind if the {@link Prediction} is certain, else send and
 * wait. Either way the {@link Effect} is in the cache before the call returns, and a failure
 * invalidates the mutation's footprint. Thread-safe; blocks its callers.
 *
 * <p>Every mutation first waits for closed files, as its {@link CloseOrder} says. The caller's
 * flushes, claims and prefetches follow as {@code prepare}: if they came first, an upload could
 * fail during them without failing the mutation.
 *
 * <p>Predicting, queueing and updating the cache are one critical section of {@link WriteBehind},
 * which waits neither for a server nor for the kernel.
 */
final class Mutator {
  /** Stands for the id of a new inode until one is assigned. */
  private static final InodeId UNASSIGNED = new InodeId(0);

  private final MetadataClient metadata;
  private final MetadataCache cache;
  private final FileServices files;
  private final WriteBehind behind;
  private final ClientClock clock;
  private final Prediction prediction;
  private final QuotaAllowance allowance;
  private final DepthAllowance depth = new DepthAllowance();

  Mutator(
      MetadataClient metadata,
      MetadataCache cache,
      FileServices files,
      WriteBehind behind,
      ClientClock clock) {
    this.metadata = metadata;
    this.cache = cache;
    this.files = files;
    this.behind = behind;
    this.clock = clock;
    this.prediction = new Prediction(cache, new LeaseView(behind.leases()));
    this.allowance = new QuotaAllowance(cache, behind.leases(), files.io()::merged);
  }

  /** Makes a change that creates no inode. */
  Effect change(Mutation mutation, Runnable prepare) {
    CloseOrder _ = admit(mutation);
    prepare.run();
    return queueOrSend(mutation);
  }

  /**
   * As {@link #change}. The preparation depends on the order, and returns the rename with its final
   * flags.
   */
  Effect rename(Mutation.Rename rename, Function<CloseOrder, Mutation.Rename> prepare) {
    return queueOrSend(prepare.apply(admit(rename)));
  }

  private Effect queueOrSend(Mutation mutation) {
    Effect predicted = behind.<Effect>ahead(() -> queueChange(mutation));
    return predicted != null ? predicted : send(mutation);
  }

  /**
   * Makes a change that creates an inode.
   *
   * @param withId builds the mutation, without side effects
   * @param onAssigned receives the id before the mutation is queued, under a lock; and another id
   *     if the session is replaced before anything was created
   */
  Effect create(
      Function<InodeId, Mutation> withId, Consumer<InodeId> onAssigned, Runnable prepare) {
    return create(withId, onAssigned, prepare, false);
  }

  /**
   * As {@link #create(Function, Consumer, Runnable)}.
   *
   * @param opensForWriting whether a close(2) follows that can wait for the commit
   */
  Effect create(
      Function<InodeId, Mutation> withId,
      Consumer<InodeId> onAssigned,
      Runnable prepare,
      boolean opensForWriting) {
    Mutation template = withId.apply(UNASSIGNED);
    CloseOrder _ = admit(template);
    prepare.run();
    Function<InodeId, Mutation> assign =
        inode -> {
          onAssigned.accept(inode);
          return withId.apply(inode);
        };
    Supplier<@Nullable Effect> queue = () -> queueCreation(template, assign);
    Effect predicted =
        opensForWriting ? behind.<Effect>aheadOfClose(queue) : behind.<Effect>ahead(queue);
    return predicted != null
        ? predicted
        : commit(template, () -> metadata.make(assign, () -> checkFence(template)));
  }

  /**
   * Writes a change of attributes behind; null, with nothing changed, if it has to be synchronous.
   */
  @Nullable Effect tryWriteBehind(InodeId inode, Mutation mutation, Runnable prepare) {
    CloseOrder _ = admit(mutation);
    prepare.run();
    return behind.<Effect>ahead(inode, () -> queueChange(mutation));
  }

  /** Makes a change synchronously. */
  Effect send(Mutation mutation) {
    // Without a write lease, only a report keeps an unlinked file for a session that goes stale.
    boolean isUnleased = behind.leases().areRequired() && behind.leases().areSuspended();
    Effect effect = commit(mutation, () -> metadata.mutate(mutation, () -> checkFence(mutation)));
    if (isUnleased || behind.leases().hasHint(LeasedKeepAlive.Hint.QUOTAS)) {
      effect.updates().forEach(this::reportIfOpen);
    }
    return effect;
  }

  private CloseOrder admit(Mutation mutation) {
    return files.closeBarrier().admit(mutation, this::fileMovedToFreeName);
  }

  private @Nullable InodeId fileMovedToFreeName(Mutation.Rename rename) {
    Attributes moved = cache.target(rename.parent(), rename.name());
    if (!behind.coversAll()
        || !behind.isOn()
        || moved == null
        || moved.type() == FileType.DIRECTORY) {
      return null;
    }
    // If a dirty change has vacated the name, a file is being replaced in two steps, as by mv -b.
    boolean isFree =
        cache.isFree(rename.newParent(), rename.newName())
            && !behind.leases().isDirty(new Name(rename.newParent(), rename.newName()));
    return isFree ? moved.inode() : null;
  }

  /** An open file counts against its quotas again only once the servers know that it is open. */
  private void reportIfOpen(Effect.Update update) {
    if (update instanceof Effect.Unlinked(Attributes inode) && inode.nlink() == 0) {
      metadata.reportIfOpen(inode.inode());
    }
  }

  private @Nullable Effect queueChange(Mutation requested) {
    checkFence(requested);
    long now = clock.nanos();
    Prediction.Predicted predicted = prediction.ofChange(requested, clock.now());
    if (predicted == null || !allowance.admits(requested)) {
      return null;
    }
    Effect effect = predicted.effect();
    if (effect.updates().isEmpty()) {
      return effect;
    }
    Foreseen change = new Foreseen(predicted.mutation(), effect.attributes(), now);
    if (change.mutation() instanceof Mutation.SetAttributes set) {
      // A pending fallocate would move the times afterwards, and buffered writes must not.
      if (files.sync().isReserving(set.inode()) || !behind.add(change)) {
        return null;
      }
      files.events().changedAhead(change.subject(), set.change());
    } else if (!behind.add(change)) {
      return null;
    }
    return apply(effect, MetadataCache.Source.PREDICTION, now);
  }

  private @Nullable Effect queueCreation(Mutation template, Function<InodeId, Mutation> assign) {
    checkFence(template);
    long now = clock.nanos();
    Function<InodeId, Effect> predicted = prediction.ofCreation(template, clock.now());
    if (predicted == null || !depth.admits(template) || !allowance.admitsCreation()) {
      return null;
    }
    AtomicReference<@Nullable Effect> made = new AtomicReference<>();
    Foreseen queued =
        behind.make(
            inode -> {
              Effect effect = predicted.apply(inode);
              made.set(effect);
              return new Foreseen(assign.apply(inode), effect.attributes(), now);
            });
    if (queued == null) {
      return null;
    }
    allowance.created(queued.mutation());
    depth.created(queued.mutation());
    return apply(Objects.requireNonNull(made.get()), MetadataCache.Source.PREDICTION, now);
  }

  private Effect commit(Mutation mutation, Supplier<Result> request) {
    files.closeBarrier().admitSynchronous();
    Footprint footprint = Footprint.of(mutation);
    return behind.waited(
        affectedInodes(footprint),
        () -> {
          long sent = clock.nanos();
          Result result;
          try {
            result = request.get();
          } catch (RuntimeException e) {
            cache.invalidate(footprint); // a refusal suggests that the cache was stale
            throw e;
          }
          return apply(Effect.committed(mutation, result), MetadataCache.Source.RESPONSE, sent);
        });
  }

  /** Called once the session is chosen: the losses of the previous one are known by then. */
  private void checkFence(Mutation mutation) {
    LossLedger ledger = behind.ledger();
    if (ledger.hasFenced()) {
      Footprint footprint = Footprint.of(mutation);
      // A rename may publish a damaged directory. Removing a damaged file does no harm.
      ledger.reportToChange(
          footprint.kind() == MutationKind.REMOVE ? footprint.inodes() : affectedInodes(footprint));
    }
  }

  private List<InodeId> affectedInodes(Footprint footprint) {
    List<InodeId> inodes = new ArrayList<>(footprint.inodes());
    for (Footprint.Entry entry : footprint.removed()) {
      InodeId target = cache.lastTarget(entry.directory(), entry.name());
      if (target != null) {
        inodes.add(target);
      }
    }
    return inodes;
  }

  private Effect apply(Effect effect, MetadataCache.Source source, long sentNanos) {
    cache.apply(effect, source, sentNanos);
    for (Effect.Update update : effect.updates()) {
      if (update instanceof Effect.Unlinked(Attributes inode) && inode.nlink() == 0) {
        if (source == MetadataCache.Source.RESPONSE) { // else DirtyOutcomes, once it is committed
          metadata.unlinked(inode.inode());
        }
        files.events().removed();
      }
    }
    return effect;
  }

  private record LeaseView(WriteLeases leases) implements Prediction.Leases {
    @Override
    public boolean mayChange(InodeId inode) {
      return leases.mayChange(inode);
    }

    @Override
    public boolean mayUnlink(InodeId inode) {
      return leases.mayTakeName(inode);
    }
  }
}
