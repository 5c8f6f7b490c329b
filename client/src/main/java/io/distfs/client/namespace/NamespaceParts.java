package io.distfs.client.namespace;

import io.distfs.client.behind.WriteBehind;
import io.distfs.client.clock.ClientClock;
import io.distfs.client.file.FileEvents;
import io.distfs.client.file.FileServices;
import io.distfs.client.meta.MetadataClient;
import io.distfs.shared.fs.Attributes;
import io.distfs.shared.id.InodeId;

/** The parts of this package that filesystem calls use, wired to one cache. */
public record NamespaceParts(
    Resolver resolver, XattrValues xattrs, NodeChanges nodes, AttributeChanges attributes) {
  /** Wires them, and subscribes the open files to the resolver's cache. */
  public static NamespaceParts assemble(
      MetadataClient metadata,
      Resolver resolver,
      FileServices files,
      WriteBehind behind,
      ClientClock clock) {
    MetadataCache cache = resolver.cache();
    cache.subscribe(new OpenFileSubscriber(files.events()));
    XattrValues xattrs = new XattrValues(metadata, cache, clock);
    Mutator mutator = new Mutator(metadata, cache, files, behind, clock);
    Claimer claimer = new Claimer(metadata, behind, resolver, clock);
    return new NamespaceParts(
        resolver,
        xattrs,
        new NodeChanges(mutator, resolver, xattrs, files, behind, claimer),
        new AttributeChanges(mutator, resolver, xattrs, files, behind, claimer));
  }

  private record OpenFileSubscriber(FileEvents events) implements MetadataCache.Subscriber {
    @Override
    public void updating(Attributes attributes) {
      events.learned(attributes);
    }

    @Override
    public void invalidated(InodeId inode, boolean contentToo) {
      if (contentToo) {
        events.forgetMap(inode);
      }
    }
  }
}
