package io.distfs.client.namespace;

import static org.assertj.core.api.Assertions.assertThat;

import io.distfs.client.behind.Foreseen;
import io.distfs.client.cache.NameCache;
import io.distfs.client.fake.FakeClock;
import io.distfs.client.fake.FakeCluster;
import io.distfs.rules.inode.Effect;
import io.distfs.shared.fs.AccessListNames;
import io.distfs.shared.fs.AttributeChange;
import io.distfs.shared.fs.Attributes;
import io.distfs.shared.fs.ByteString;
import io.distfs.shared.fs.Credentials;
import io.distfs.shared.fs.FileName;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.message.Footprint;
import io.distfs.shared.message.Mutation;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

final class MetadataCacheTest {
  private static final FileName NAME = FileName.of("f");
  private static final Footprint.Entry ENTRY = new Footprint.Entry(InodeId.ROOT, NAME);
  private static final ByteString VALUE = ByteString.of("value");
  private static final Mutation UNLINK = new Mutation.Unlink(InodeId.ROOT, NAME, Credentials.ROOT);

  private final FakeCluster cluster = new FakeCluster(1);
  private final FakeClock clock = new FakeClock();
  private final Attributes file = cluster.attributes(cluster.plant("f"));

  /** Requests sent before this were answered under an earlier lease. */
  private long leasedNanos = clock.nanos();

  private final MetadataCache cache =
      new MetadataCache(clock, (_, sentNanos) -> sentNanos >= leasedNanos);

  /** What the cache returned for an inode when the subscriber was notified of it. */
  private final Map<InodeId, Optional<Attributes>> visible = new HashMap<>();

  private void subscribe() {
    cache.subscribe(
        new MetadataCache.Subscriber() {
          @Override
          public void updating(Attributes attributes) {
            invalidated(attributes.inode(), false);
          }

          @Override
          public void invalidated(InodeId inode, boolean contentToo) {
            visible.put(inode, Optional.ofNullable(cache.known(inode)));
          }
        });
  }

  private void predict(Effect.Update... updates) {
    cache.apply(new Effect(List.of(updates)), MetadataCache.Source.PREDICTION, clock.nanos());
  }

  @Test
  void openFilesSeeAttributesBeforeTheCacheDoes() {
    subscribe();

    cache.learned(file, clock.nanos());

    assertThat(visible).isEqualTo(Map.of(file.inode(), Optional.empty()));
    assertThat(cache.known(file.inode())).isEqualTo(file);
  }

  @Test
  void theKernelIsInvalidatedAfterTheCacheFromWhichItRefills() {
    predict(
        new Effect.EntryAdded(ENTRY, file),
        new Effect.ParentChanged(cluster.attributes(InodeId.ROOT)));
    subscribe();

    cache.invalidateEverywhere(Footprint.of(UNLINK));

    assertThat(visible)
        .isEqualTo(Map.of(file.inode(), Optional.empty(), InodeId.ROOT, Optional.empty()));
  }

  /** The failing call still holds the kernel's directory lock. */
  @Test
  void aRefusalInvalidatesTheEntryWithoutCallingTheKernel() {
    predict(new Effect.EntryAdded(ENTRY, file));
    subscribe();

    cache.invalidate(Footprint.of(UNLINK));

    assertThat(cache.entry(InodeId.ROOT, NAME)).isInstanceOf(NameCache.Known.Unknown.class);
    assertThat(visible).isEmpty();
  }

  @Test
  void aLostPredictionGivesWayToTheServersOlderVersion() {
    Attributes predicted = file.next(1, file.times());
    predict(
        new Effect.XattrsChanged(file.inode(), Map.of(AccessListNames.ACCESS, VALUE)),
        new Effect.InodeChanged(predicted));
    assertThat(cache.fill(file, clock.nanos())).isEqualTo(predicted);
    Mutation chmod =
        new Mutation.SetAttributes(file.inode(), AttributeChange.ofMode(0), Credentials.ROOT);

    cache.invalidateLost(new Foreseen(chmod, List.of(predicted), clock.nanos()));

    assertThat(cache.fill(file, clock.nanos())).isEqualTo(file);
    assertThat(cache.xattr(file.inode(), AccessListNames.ACCESS)).isNull();
  }

  @Test
  void anXattrFromAnEarlierLeaseIsNotCachedBesideCurrentOnes() {
    long earlier = leasedNanos++;
    cache.fillXattr(InodeId.ROOT, AccessListNames.ACCESS, Optional.of(VALUE), leasedNanos);

    cache.fillXattr(InodeId.ROOT, AccessListNames.DEFAULT, Optional.of(VALUE), earlier);

    assertThat(cache.xattr(InodeId.ROOT, AccessListNames.ACCESS)).isEqualTo(VALUE);
    assertThat(cache.xattr(InodeId.ROOT, AccessListNames.DEFAULT)).isNull();
  }
}
