package io.distfs.rules.query;

import io.distfs.rules.inode.MappedPermission;
import io.distfs.rules.row.Dentry;
import io.distfs.rules.row.Grants;
import io.distfs.rules.row.Inode;
import io.distfs.rules.row.Links;
import io.distfs.rules.row.Records;
import io.distfs.rules.row.RemovedLinks;
import io.distfs.rules.row.Xattrs;
import io.distfs.shared.error.Errno;
import io.distfs.shared.fs.AccessListNames;
import io.distfs.shared.fs.ByteString;
import io.distfs.shared.id.BlockId;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.key.Scope;
import io.distfs.shared.message.Footprint;
import io.distfs.shared.message.Need;
import java.util.List;
import java.util.Objects;

/**
 * Decides whether a scoped key gets what a request needs, in one view of the state. The leader asks
 * before a request can affect other sessions, and the state machine again for each command.
 *
 * <p>A key reaches the inodes of its {@link Tree}, the orphans that it holds, and its {@link
 * RemovedLinks}. It also reaches, without lookups or listings, what it has a write lease on:
 * another mount can move a directory out of the tree while files deep inside are dirty, and their
 * flush must pass. Not thread-safe.
 */
public final class ScopeRule {
  private final Records records;
  private final Scope scope;
  private final Tree tree;
  private final Holdings holdings;

  /** The records must show snapshots. */
  public ScopeRule(Records records, Scope scope, Holdings holdings, ReachCache cache) {
    this.records = records;
    this.scope = scope;
    this.tree = new Tree(records, scope.root(), cache);
    this.holdings = holdings;
  }

  /**
   * OK; EPERM for {@link Need#refusal}; ESTALE outside the tree, as for an inode that does not
   * exist; EACCES for a mode or ACL, or for a block of others; EINVAL for an inode ID of others.
   */
  public Errno check(Need need) {
    if (need.refusal(scope) != null) {
      return Errno.EPERM;
    }
    for (Need.Target target : need.inodes()) {
      Errno errno = check(target.inode(), target.access(), need.entries());
      if (errno != Errno.OK) {
        return errno;
      }
    }
    if (!mayCreate(need)) {
      return Errno.EINVAL;
    }
    return areGranted(need.blocks()) ? Errno.OK : Errno.EACCES;
  }

  /** Whether the IDs of the new inodes are the session's own. */
  public boolean mayCreate(Need need) {
    return need.created().stream().allMatch(this::isGranted);
  }

  /** Whether one inode of a list stays in it. */
  public boolean permits(InodeId inode, Need.Access access) {
    return check(inode, access, List.of()) == Errno.OK;
  }

  /** Whether the session may get a write lease on an inode, given as a command leaves it. */
  public boolean mayLease(Inode inode) {
    return isReached(inode, Need.Access.LEASE) && isPermitted(inode, Need.Access.LEASE);
  }

  /** Whether a file that has lost a link in this directory was in the tree, and is no more. */
  public boolean hasLeftTree(Inode file, InodeId directory) {
    return tree.containsDirectory(directory, true) && !tree.contains(file);
  }

  Tree tree() {
    return tree;
  }

  private Errno check(InodeId id, Need.Access access, List<Footprint.Entry> entries) {
    Inode inode = records.inode(id);
    if (inode == null) {
      // An earlier command of the session may be about to create it. If not, the rule refuses.
      return isGranted(id) ? Errno.OK : Errno.ESTALE;
    }
    if (!isReached(inode, access)
        && !(access.outlastsMove() && holdings.hasWritten(id) && reachesTargets(id, entries))) {
      return Errno.ESTALE;
    }
    return isPermitted(inode, access) ? Errno.OK : Errno.EACCES;
  }

  /** A removed link permits no new write lease, whose row would outlast the close. */
  private boolean isReached(Inode inode, Need.Access access) {
    boolean isLease = access == Need.Access.LEASE;
    if (inode.nlink > Links.FEW && holdings.hasRemovedLink(inode)) {
      return !isLease; // spares the search of all its links
    }
    return tree.contains(inode)
        || holdings.hasOrphan(inode)
        || (!isLease && holdings.hasRemovedLink(inode));
  }

  /** In a directory of the tree, every entry leads to an inode of the tree. */
  private boolean reachesTargets(InodeId directory, List<Footprint.Entry> entries) {
    for (Footprint.Entry entry : entries) {
      Dentry present =
          entry.directory().equals(directory) ? records.dentry(directory, entry.name()) : null;
      if (present != null && !permits(present.inode(), Need.Access.STAT)) {
        return false;
      }
    }
    return true;
  }

  private boolean isPermitted(Inode inode, Need.Access access) {
    return !scope.mapping().isMapping()
        || MappedPermission.permits(
            scope.mapping(),
            access,
            inode.attributes(),
            () ->
                Objects.requireNonNullElse(
                    Xattrs.get(records, inode, AccessListNames.ACCESS), ByteString.EMPTY));
  }

  private boolean isGranted(InodeId inode) {
    return holdings.grants().stream().anyMatch(grants -> grants.mayUseInode(inode.value()));
  }

  private boolean areGranted(List<BlockId> blocks) {
    List<Grants> open = blocks.isEmpty() ? List.of() : holdings.grants();
    return blocks.stream()
        .allMatch(
            block -> open.stream().anyMatch(grants -> grants.blockRange(block.value()) != null));
  }
}
