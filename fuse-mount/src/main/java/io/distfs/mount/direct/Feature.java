package io.distfs.mount.direct;

import io.distfs.mount.adapter.FuseSettings;
import io.distfs.shared.key.UserMapping;
import io.distfs.shared.mount.RequestTimeouts;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;

/**
 * Every bit of INIT's flags that a kernel may offer, with the decision and its reason. What the
 * kernel does not offer is off.
 */
enum Feature {
  ASYNC_READ(0, true, "several reads of one file in flight: readahead"),
  POSIX_LOCKS(1, true, "fcntl locks are the cluster's; the kernel's where nobody shares"),
  FILE_OPS(2, false, "obsolete"),
  ATOMIC_O_TRUNC(3, true, "open and truncate are one command"),
  EXPORT_SUPPORT(4, true, "file handles, so NFS export: lookups of . and .. by inode"),
  BIG_WRITES(5, true, "requests to write larger than a page"),
  DONT_MASK(6, true, "the umask comes apart from the mode: a default ACL takes its place"),
  SPLICE_WRITE(7, false, "data is copied into the block cache anyway; pipes cost system calls"),
  SPLICE_MOVE(8, false, "as above"),
  SPLICE_READ(9, false, "as above"),
  FLOCK_LOCKS(10, true, "flock as well"),
  HAS_IOCTL_DIR(11, true, "chattr and lsattr of folders"),
  AUTO_INVAL_DATA(
      12, false, "would drop a file's pages after each own write; opens decide instead"),
  DO_READDIRPLUS(13, true, "a listing brings the attributes along"),
  READDIRPLUS_AUTO(14, true, "unless nobody asks for them"),
  ASYNC_DIO(15, true, "libaio and io_uring with O_DIRECT"),
  WRITEBACK_CACHE(
      16, false, "the kernel would own size and mtime; other mounts could not see them"),
  NO_OPEN_SUPPORT(17, false, "an open tells the server that a removed file is still held"),
  PARALLEL_DIROPS(18, true, "lookups and listings in one directory at once"),
  HANDLE_KILLPRIV(19, false, "its second version says when, this one leaves it to a guess"),
  POSIX_ACL(20, true, "the kernel enforces ACLs that the filesystem stores"),
  ABORT_ERROR(21, false, "an abort is an unmount here"),
  MAX_PAGES(22, true, "requests of 1 MiB"),
  CACHE_SYMLINKS(23, true, "a symlink's target never changes"),
  NO_OPENDIR_SUPPORT(24, false, "the kernel would keep listings without a time limit"),
  EXPLICIT_INVAL_DATA(25, false, "a change of size by another mount must drop the last page"),
  MAP_ALIGNMENT(26, false, "DAX only"),
  SUBMOUNTS(27, false, "one filesystem, one mount"),
  HANDLE_KILLPRIV_V2(28, true, "set-user-id bits go with a write, without a question before each"),
  SETXATTR_EXT(29, true, "says when setting an ACL drops the set-group-id bit"),
  INIT_EXT(30, true, "the bits from 32 on"),
  SECURITY_CTX(32, false, "no labels at creation: there is no security module to agree with"),
  HAS_INODE_DAX(33, false, "DAX only"),
  CREATE_SUPP_GROUP(34, false, "groups are read where a rule needs them"),
  HAS_EXPIRE_ONLY(35, true, "to remove a name would unmount what is mounted below it"),
  DIRECT_IO_ALLOW_MMAP(36, true, "programs map files also with direct_io"),
  PASSTHROUGH(37, false, "data lies in blocks of other servers, not in a local file"),
  NO_EXPORT_SUPPORT(38, false, "file handles outlive what the kernel caches"),
  HAS_RESEND(39, true, "a successor gets the requests that a dead daemon had read"),
  ALLOW_IDMAP(40, true, "volumes of containers with users of their own; the kernel judges alone"),
  OVER_IO_URING(41, false, "off by default in kernels"),
  REQUEST_TIMEOUT(
      42, true, "the longest in place of the machine's default: lock waits have no end"),
  HAS_IO_URING_BUFPOOL(43, false, "io_uring only"),
  HAS_SYNCFS(44, true, "sync and syncfs wait without a loop device; offered to root only");

  /** The bit, of 64: the first 32 travel in flags, the others in flags2. */
  final long bit;

  private final boolean wanted;
  final String reason;

  Feature(int bit, boolean wanted, String reason) {
    this.bit = 1L << bit;
    this.wanted = wanted;
    this.reason = reason;
  }

  /**
   * What a mount does without, though the kernel offers it and others want it. Locks are the
   * kernel's own where nobody shares the files. Idmapped mounts are for the users of a container:
   * they need {@code allow_other}, and default_permissions, as the kernel does not say who asks.
   * For the same reason they rule out a user mapping.
   */
  static Set<Feature> ruledOutBy(FuseSettings settings) {
    Set<Feature> out = EnumSet.noneOf(Feature.class);
    if (settings.unshared()) {
      out.add(POSIX_LOCKS);
      out.add(FLOCK_LOCKS);
    }
    if (Boolean.getBoolean("distfs.withoutResend")) { // as before Linux 6.9, for tests
      out.add(HAS_RESEND);
    }
    List<String> options = settings.options();
    if (!options.contains("default_permissions")
        || !options.contains("allow_other")
        || settings.mapping().isMapping()) {
      out.add(ALLOW_IDMAP);
    }
    if (settings.mapping() instanceof UserMapping.User) {
      out.add(POSIX_ACL); // it implies default_permissions
    }
    return out;
  }

  /** As {@link #ruledOutBy(FuseSettings)}, on a machine with these limits. */
  static Set<Feature> ruledOutBy(FuseSettings settings, RequestTimeouts timeouts) {
    Set<Feature> out = ruledOutBy(settings);
    if (!timeouts.isWorthNegotiating()) {
      out.add(REQUEST_TIMEOUT);
    }
    return out;
  }

  /** Whether a kernel that offers it gets it, unless the mount rules it out. */
  boolean isWanted() {
    return wanted;
  }
}
