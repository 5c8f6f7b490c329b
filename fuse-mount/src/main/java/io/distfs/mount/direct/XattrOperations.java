package io.distfs.mount.direct;

import static io.distfs.mount.direct.KernelStructs.GETXATTR_IN;
import static io.distfs.mount.direct.KernelStructs.GETXATTR_OUT;
import static io.distfs.mount.direct.KernelStructs.SETXATTR_IN;
import static io.distfs.mount.direct.KernelStructs.at;

import io.distfs.client.vfs.Vfs;
import io.distfs.mount.adapter.SecurityLabels;
import io.distfs.mount.adapter.XattrNames;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.fs.AccessListNames;
import io.distfs.shared.fs.ByteString;
import io.distfs.shared.fs.Credentials;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.key.UserMapping;
import io.distfs.shared.wire.ServiceAttribute;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;

/** setxattr, getxattr, listxattr and removexattr. Thread-safe. */
final class XattrOperations {
  /** Without SETXATTR_EXT only size and flags are sent. */
  private static final long PLAIN_BYTES = at(SETXATTR_IN, "setxattr_flags");

  private static final long SETXATTR_SIZE = at(SETXATTR_IN, "size");
  private static final long SETXATTR_FLAGS = at(SETXATTR_IN, "flags");
  private static final long SETXATTR_MORE_FLAGS = at(SETXATTR_IN, "setxattr_flags");

  /** FUSE_SETXATTR_ACL_KILL_SGID. */
  private static final int ACL_KILLS_SETGID = 1;

  private static final int NO_GROUP = -1;

  private static final long GETXATTR_ROOM = at(GETXATTR_IN, "size");
  private static final long GETXATTR_SIZE = at(GETXATTR_OUT, "size");

  private static final byte[] ACL_PREFIX = "system.posix_acl_".getBytes(StandardCharsets.US_ASCII);

  private static final ByteString CAPABILITY = ByteString.of("security.capability");
  private static final ByteString SELINUX = ByteString.of("security.selinux");

  private final Vfs vfs;
  private final boolean enforcesAcls;
  private final long setBytes;
  private final boolean judgesSetgid;

  XattrOperations(Vfs vfs, Negotiation negotiation, UserMapping mapping) {
    this.vfs = vfs;
    this.enforcesAcls = negotiation.has(Feature.POSIX_ACL) || mapping instanceof UserMapping.User;
    this.judgesSetgid = negotiation.has(Feature.SETXATTR_EXT);
    this.setBytes = setBytes(negotiation);
  }

  /** How many bytes of a SETXATTR stand before the name. */
  static long setBytes(Negotiation negotiation) {
    return negotiation.has(Feature.SETXATTR_EXT) ? SETXATTR_IN.byteSize() : PLAIN_BYTES;
  }

  /** The name, a NUL, the value. */
  void set(Exchange exchange) {
    byte[] name = supported(exchange.stringAt(setBytes));
    ByteString value = exchange.bytesAt(setBytes + name.length + 1, exchange.intAt(SETXATTR_SIZE));
    InodeId inode = exchange.node();
    if (ServiceAttribute.isReserved(ByteString.wrap(name))) {
      vfs.setServiceAttribute(inode, ByteString.wrap(name), value, user(exchange));
      boolean _ = exchange.ok();
      return;
    }
    int flags = exchange.intAt(SETXATTR_FLAGS);
    changing(
        exchange,
        ByteString.wrap(name),
        judged(exchange, ByteString.wrap(name)),
        who -> vfs.setXattr(inode, ByteString.wrap(name), value, flags, who));
    boolean _ = exchange.ok();
  }

  /**
   * The caller, with the group that lets a folder keep S_ISGID under a new access list where the
   * kernel says it stays: it knows capabilities, and groups that cannot be read from here.
   */
  private Credentials judged(Exchange exchange, ByteString name) {
    if (!exchange.namesCaller() && name.equals(AccessListNames.ACCESS) && killsSetgid(exchange)) {
      // In the owner's name, who may set a list, and as of no group.
      return new Credentials(vfs.getAttributes(exchange.node()).uid(), NO_GROUP, List.of());
    }
    Credentials caller = exchange.callerWithGroups();
    if (!judgesSetgid
        || caller.isRoot()
        || exchange.isRemapped()
        || !name.equals(AccessListNames.ACCESS)
        || killsSetgid(exchange)) {
      return caller;
    }
    int group = vfs.getAttributes(exchange.node()).gid();
    return caller.inGroup(group)
        ? caller
        : new Credentials(caller.uid(), caller.gid(), List.of(group));
  }

  /** The kernel judges no service attribute, so an unnamed caller must not pass for root. */
  private static Credentials user(Exchange exchange) {
    return exchange.namesCaller()
        ? exchange.callerWithGroups()
        : CallerGroups.whole(exchange.pid());
  }

  private boolean killsSetgid(Exchange exchange) {
    return judgesSetgid && (exchange.intAt(SETXATTR_MORE_FLAGS) & ACL_KILLS_SETGID) != 0;
  }

  /**
   * Without SELinux no file has a label, and "not supported" says so of all: {@code ls -l}, which
   * asks for that of each file, then stops asking.
   */
  void get(Exchange exchange) {
    ByteString name = ByteString.wrap(supported(exchange.stringAt(GETXATTR_IN.byteSize())));
    if (ServiceAttribute.isReserved(name)) {
      answer(
          exchange, vfs.getServiceAttribute(exchange.node(), name, user(exchange)).toByteArray());
      return;
    }
    try {
      answer(exchange, vfs.getXattr(exchange.node(), name).toByteArray());
    } catch (FsException e) {
      if (e.errno() == Errno.ENODATA && !SecurityLabels.KNOWN_HERE && name.equals(SELINUX)) {
        throw new FsException(Errno.EOPNOTSUPP, "no SELinux on this machine", e);
      }
      throw e;
    }
  }

  /** The answer is the names, each with a NUL behind it. */
  void list(Exchange exchange) {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    for (ByteString name : vfs.listXattrs(exchange.node())) {
      if (XattrNames.isTrusted(name) && !maySeeTrusted(exchange)) {
        continue;
      }
      bytes.writeBytes(name.toByteArray());
      bytes.write(0);
    }
    answer(exchange, bytes.toByteArray());
  }

  /** The superuser of a container often lacks the capability, and could not read them. */
  private static boolean maySeeTrusted(Exchange exchange) {
    int pid = exchange.pid();
    if (!exchange.namesCaller()) {
      return CapableCaller.isAdministrator(pid);
    }
    return exchange.uid() == 0
        && (pid == 0 || CapableCaller.has(pid, CapableCaller.SYS_ADMIN, List::of));
  }

  /**
   * Whoever changes a file takes its capabilities, which the kernel then has removed in his name. A
   * removexattr(2) by somebody who may not do so never gets here.
   */
  void remove(Exchange exchange) {
    ByteString name = ByteString.wrap(supported(exchange.stringAt(0)));
    Credentials remover = name.equals(CAPABILITY) ? Credentials.ROOT : exchange.callerWithGroups();
    InodeId inode = exchange.node();
    changing(exchange, name, remover, who -> vfs.removeXattr(inode, name, who));
    boolean _ = exchange.ok();
  }

  private void changing(
      Exchange exchange, ByteString name, Credentials caller, Consumer<Credentials> change) {
    InodeId inode = exchange.node();
    CapableCaller.carryOut(
        exchange, caller, needed(name), () -> List.of(vfs.getAttributes(inode)), change);
  }

  /** As xattr(7) and {@code cap_inode_setxattr} have it. */
  private static long needed(ByteString name) {
    if (name.equals(CAPABILITY)) {
      return CapableCaller.SETFCAP;
    }
    String text = new String(name.toByteArray(), StandardCharsets.ISO_8859_1);
    boolean ofOwner = text.startsWith("user.") || text.startsWith("system.posix_acl_");
    return ofOwner ? CapableCaller.FOWNER : CapableCaller.SYS_ADMIN;
  }

  /** An ACL that is stored and not enforced would be a lie. */
  private byte[] supported(byte[] name) {
    if (!enforcesAcls
        && name.length >= ACL_PREFIX.length
        && Arrays.equals(name, 0, ACL_PREFIX.length, ACL_PREFIX, 0, ACL_PREFIX.length)) {
      throw new FsException(Errno.EOPNOTSUPP, "the kernel does not enforce ACLs on this mount");
    }
    return name;
  }

  /** Room of 0 asks for the size only. */
  private static void answer(Exchange exchange, byte[] value) {
    int room = exchange.intAt(GETXATTR_ROOM);
    if (room == 0) {
      exchange.body().putLong(0, 0);
      exchange.body().putInt(GETXATTR_SIZE, value.length);
      boolean _ = exchange.reply(GETXATTR_OUT.byteSize());
    } else if (Integer.compareUnsigned(room, value.length) < 0) {
      exchange.error(Errno.ERANGE);
    } else {
      exchange.bodyRoom(value.length).put(value);
      boolean _ = exchange.reply(value.length);
    }
  }
}
