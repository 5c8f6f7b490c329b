package io.distfs.integration.fuzz;

import io.distfs.integration.harness.DataServices;
import io.distfs.integration.syscall.Attributes;
import io.distfs.integration.syscall.Peer;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.setting.Quota;
import io.distfs.shared.setting.Setting;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * {@link Turns} under random settings, with a snapshot halfway. In the end the snapshot, a clone of
 * it and the restored tree must equal the reference as it was then, and usage a recount. A second
 * restore brings back the end state. The subject must be a real mount.
 */
final class WithSnapshots implements Play {
  private static final List<Long> QUOTAS = List.of(Setting.OFF, 200L << 20, 1L << 40);

  private final Play turns = new Turns();
  private final DataServices services;

  WithSnapshots(DataServices services) {
    this.services = services;
  }

  @Override
  public List<Step> steps(RandomGenerator random, Choice choice) {
    return turns.steps(random, choice);
  }

  @Override
  public @Nullable String difference(World judge, World subject, List<Step> steps, Counts counts) {
    InodeId root = inodeOf(subject.path());
    services.set(root, settings(steps));
    int half = steps.size() / 2;
    String found = turns.difference(judge, subject, steps.subList(0, half), counts);
    if (found != null) {
      return found;
    }
    String halfway = Peer.await(judge.beginSnapshot());
    InodeId snapshot = services.snapshot(root, "half");
    try {
      found = turns.difference(judge, subject, steps.subList(half, steps.size()), counts);
      if (found == null) {
        found = ofCopies(subject, snapshot, halfway);
      }
      return found == null ? ofRestore(subject, snapshot, halfway) : found;
    } finally {
      services.deleteSnapshot(root, "half");
    }
  }

  /** They depend on the last step, so that shrinking mostly keeps them. */
  private static Map<Setting, Long> settings(List<Step> steps) {
    Step last = steps.isEmpty() ? Step.shared(Operation.MKDIR, 0, 0) : steps.getLast();
    SplittableRandom random = new SplittableRandom(31L * last.a() + last.b());
    return Map.of(
        Setting.COMPRESSION, random.nextLong(3),
        Setting.DEDUP, random.nextLong(2),
        Setting.TRASH, random.nextLong(2),
        Setting.QUOTA, QUOTAS.get(random.nextInt(QUOTAS.size())));
  }

  private @Nullable String ofCopies(World subject, InodeId snapshot, String wanted) {
    String found = ofTree("the snapshot", wanted, subject, subject.path() + "/.snapshots/half");
    if (found != null) {
      return found;
    }
    String clone = subject.path() + "-clone";
    services.clone(
        snapshot, inodeOf(subject.path() + "/.."), clone.substring(clone.lastIndexOf('/') + 1));
    found = ofTree("the clone", wanted, subject, clone);
    Snapshot.remove(clone);
    return found == null ? ofUsage(subject) : found;
  }

  private @Nullable String ofRestore(World subject, InodeId snapshot, String wanted) {
    InodeId root = inodeOf(subject.path());
    InodeId end = services.snapshot(root, "end");
    try {
      services.restore(snapshot, end);
      String found = ofTree("the restored tree", wanted, subject, subject.path());
      services.restore(end, services.snapshot(root, "restored"));
      services.deleteSnapshot(root, "restored");
      return found == null ? ofUsage(subject) : found;
    } finally {
      services.deleteSnapshot(root, "end");
    }
  }

  private static @Nullable String ofTree(String what, String wanted, World world, String path) {
    String found = Differential.ofTrees(wanted, Peer.await(world.beginSnapshot(path)));
    return found == null ? null : what + ": " + found;
  }

  private @Nullable String ofUsage(World subject) {
    Quota usage = services.usage(inodeOf(subject.path()));
    Recount recount = Recount.of(subject.path());
    return recount.allows(usage) ? null : "the servers count " + usage + ", a walk " + recount;
  }

  private static InodeId inodeOf(String path) {
    return new InodeId(Attributes.stat(path).ino());
  }
}
