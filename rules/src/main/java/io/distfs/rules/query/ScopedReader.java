package io.distfs.rules.query;

import io.distfs.rules.row.Ancestors;
import io.distfs.rules.row.Inode;
import io.distfs.rules.row.Limits;
import io.distfs.rules.row.Links;
import io.distfs.rules.row.MetaReader;
import io.distfs.rules.row.Records;
import io.distfs.rules.row.Refusal;
import io.distfs.rules.row.UnflushedMounts;
import io.distfs.shared.error.Errno;
import io.distfs.shared.fs.Attributes;
import io.distfs.shared.fs.ByteString;
import io.distfs.shared.fs.FileMap;
import io.distfs.shared.fs.XattrNamespace;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.id.SnapshotIds;
import io.distfs.shared.key.Scope;
import io.distfs.shared.key.ScopedKey;
import io.distfs.shared.message.Answer;
import io.distfs.shared.message.Need;
import io.distfs.shared.message.Query;
import io.distfs.shared.setting.EffectiveSettings;
import io.distfs.shared.setting.QuotaStatus;
import io.distfs.shared.setting.Setting;
import io.distfs.shared.setting.SettingsOwner;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Confines the queries of a scoped key, in one view of the state. A query for a list of inodes
 * loses those that the key does not reach, without an error. Paths, settings and quotas end at the
 * root of the tree. Not thread-safe.
 */
public final class ScopedReader {
  private static final InodeId NO_INODE = new InodeId(0);

  private final Records records;
  private final Scope scope;
  private final Holdings holdings;
  private final ScopeRule rule;

  /** Over a view of the state. */
  public ScopedReader(MetaReader reader, ScopedKey key, ReachCache cache) {
    this.records = new Records(new SnapshotReader(reader, cache), new Ancestors());
    this.scope = key.scope();
    this.holdings = Holdings.of(records, key);
    this.rule = new ScopeRule(records, scope, holdings, cache);
  }

  /** For requests that are no queries. */
  public boolean reaches(InodeId inode) {
    return rule.permits(inode, Need.Access.STAT);
  }

  /**
   * The response to a query.
   *
   * @param unscoped responds as to a key without a scope. It sees only what has passed the check
   * @param onDenied runs if the check refuses the query
   */
  public Answer answer(Query query, Function<Query, Answer> unscoped, Runnable onDenied) {
    Need need = Need.of(query);
    Query narrowed = narrow(query, need);
    Errno errno = narrowed != null ? Errno.OK : rule.check(need);
    if (errno != Errno.OK) {
      onDenied.run();
      return new Answer.Refused(errno);
    }
    try {
      return switch (query) {
        case Query.GetScope _ -> new Answer.KeyScope(scope);
        case Query.GetPath get -> new Answer.Bytes(path(get.inode()));
        case Query.ListIncompleteSnapshots list ->
            UnflushedMounts.after(records.reader(), list.after(), rule.tree()::containsSnapshot);
        case Query.GetXattr get when isHidden(get.name()) -> new Answer.Refused(Errno.ENODATA);
        default -> trim(query, unscoped.apply(narrowed != null ? narrowed : query));
      };
    } catch (Refusal refusal) {
      return new Answer.Refused(refusal.errno());
    }
  }

  /** The same orphans, without those that the key does not reach. */
  public List<InodeId> retain(List<InodeId> orphans) {
    return orphans.stream().filter(this::reaches).toList();
  }

  /** Null for a query that passes as a whole or not at all. */
  private @Nullable Query narrow(Query query, Need need) {
    Predicate<Need.Target> passes = target -> rule.permits(target.inode(), target.access());
    if (query instanceof Query.Prefetch prefetch) {
      List<InodeId> kept = need.inodes().stream().filter(passes).map(Need.Target::inode).toList();
      return switch (prefetch) {
        case Query.GetFileMaps _ -> new Query.GetFileMaps(kept);
        case Query.GetListings _ -> new Query.GetListings(kept);
        case Query.GetNames _ -> new Query.GetNames(kept);
        case Query.GetInodes _ -> new Query.GetInodes(kept);
      };
    }
    if (query instanceof Query.ReadDirectories) {
      List<InodeId> first =
          need.inodes().stream().takeWhile(passes).map(Need.Target::inode).toList();
      return first.isEmpty() ? null : new Query.ReadDirectories(first);
    }
    // An inode that does not exist is no error here, so neither is one outside.
    return query instanceof Query.GetUsage
        ? (need.inodes().stream().allMatch(passes) ? query : new Query.GetUsage(NO_INODE))
        : null;
  }

  private Answer trim(Query query, Answer answer) {
    return switch (answer) {
      case Answer.Chain chain -> trim((Query.Lookup) query, chain);
      case Answer.Map(FileMap map) when query instanceof Query.GetAttributes && !mayRead(map) ->
          new Answer.Node(map.attributes());
      case Answer.Listing listing -> trim(listing);
      case Answer.Listings all ->
          new Answer.Listings(all.listings().stream().map(this::trim).toList());
      case Answer.Names(List<ByteString> names) ->
          new Answer.Names(names.stream().filter(name -> !isHidden(name)).toList());
      case Answer.Orphans orphans ->
          holdings.withRemovedLinks(
              ((Query.OrphansAfter) query).orphanSequence(),
              new Answer.Orphans(retain(orphans.inodes()), orphans.upTo()));
      case Answer.Changed changed -> trim((Query.ChangedDirectories) query, changed);
      case Answer.Settings(EffectiveSettings settings) -> new Answer.Settings(trim(settings));
      case Answer.Limits(List<QuotaStatus> quotas) ->
          new Answer.Limits(quotas.stream().flatMap(this::trim).toList());
      // Of the inodes that were checked, or figures of the whole filesystem.
      case Answer.Refused _,
          Answer.Node _,
          Answer.Bytes _,
          Answer.Map _,
          Answer.Maps _,
          Answer.Room _,
          Answer.Lock _,
          Answer.Usage _,
          Answer.Snapshots _,
          Answer.Trash _,
          Answer.Statistics _ ->
          answer;
      case Answer.LostFiles _, Answer.Savings _, Answer.IncompleteSnapshots _, Answer.KeyScope _ ->
          throw new IllegalStateException("an unconfined response to " + query);
    };
  }

  /** All that a walk finds lies in the tree, but modes may close a directory, or the file. */
  private Answer trim(Query.Lookup query, Answer.Chain chain) {
    if (!scope.mapping().isMapping()) {
      return chain;
    }
    InodeId searched = query.base();
    for (Attributes step :
        chain.steps().subList(0, Math.min(chain.steps().size(), query.names().size() - 1))) {
      searched = step.inode();
      Refusal.when(!rule.permits(searched, Need.Access.SEARCH), Errno.EACCES);
    }
    boolean mayList = chain.page().isEmpty() || rule.permits(searched, Need.Access.LIST);
    FileMap map = chain.map();
    return new Answer.Chain(
        chain.steps(),
        chain.stop(),
        mayList ? chain.page() : List.of(),
        map != null && mayRead(map) ? map : null);
  }

  private boolean mayRead(FileMap map) {
    return rule.permits(map.attributes().inode(), Need.Access.READ);
  }

  private Answer.Listing trim(Answer.Listing listing) {
    InodeId directory = listing.directory().inode();
    boolean hasParent =
        !directory.equals(scope.root())
            && (SnapshotIds.isVirtual(directory)
                || rule.tree()
                    .containsDirectory(listing.parent(), listing.directory().nlink() > 0));
    return hasParent
        ? listing
        : new Answer.Listing(listing.directory(), directory, listing.entries(), listing.end());
  }

  /** The pins that it is read from are those of the whole filesystem. */
  private Answer trim(Query.ChangedDirectories query, Answer.Changed changed) {
    int older = SnapshotIds.slot(query.older());
    int newer = SnapshotIds.slot(query.newer());
    return new Answer.Changed(
        changed.directories().stream()
            .filter(
                id ->
                    records.inode(SnapshotIds.of(older, id)) != null
                        || records.inode(SnapshotIds.of(newer, id)) != null)
            .toList(),
        changed.position());
  }

  /** The client needs inherited values to store data, but not where they come from. */
  private EffectiveSettings trim(EffectiveSettings settings) {
    Map<Setting, EffectiveSettings.Value> values = new TreeMap<>(settings.values());
    values.replaceAll(
        (_, value) ->
            rule.tree().contains(value.from())
                ? value
                : new EffectiveSettings.Value(value.value(), EffectiveSettings.ABOVE_TREE));
    return new EffectiveSettings(values);
  }

  private Stream<QuotaStatus> trim(QuotaStatus status) {
    SettingsOwner owner = status.quota().owner();
    if (owner.kind() != SettingsOwner.Kind.DIRECTORY) {
      return Stream.of(status);
    }
    InodeId directory = new InodeId(owner.id());
    return rule.tree().contains(directory)
        ? Stream.of(status.at(LimitReader.path(records, directory, scope.root())))
        : Stream.empty();
  }

  /** By a link within the tree. */
  private ByteString path(InodeId id) {
    Inode inode = records.require(id);
    boolean needsOtherLink =
        !inode.isDirectory()
            && inode.nlink > 1
            && !SnapshotIds.isVirtual(id)
            && !rule.tree().containsDirectory(new InodeId(inode.parent), true);
    byte[] link = needsOtherLink ? rule.tree().furtherLink(inode) : null;
    if (link != null) {
      inode.parent = Links.directory(link).value();
      inode.parentCookie = Links.cookie(link);
    }
    return PathReader.below(records, inode, scope.root(), Limits.PATH_BYTES_MAX);
  }

  private boolean isHidden(ByteString xattr) {
    return scope.mapping().isMapping() && XattrNamespace.TRUSTED.has(xattr);
  }
}
