package io.distfs.rules.reference;

import io.distfs.shared.error.Errno;
import io.distfs.shared.fs.ByteString;
import io.distfs.shared.fs.Credentials;
import io.distfs.shared.fs.FileType;
import io.distfs.shared.message.Mutation;
import io.distfs.shared.message.Result;
import java.nio.charset.StandardCharsets;
import java.util.Objects;

/** Extended attributes in the reference model, xattr(7), access lists among them. */
final class ModelXattrs {
  static final ByteString CAPABILITY = ByteString.of("security.capability");
  static final ByteString ACCESS = ByteString.of("system.posix_acl_access");
  private static final ByteString DEFAULT = ByteString.of("system.posix_acl_default");

  private final ReferenceModel model;

  ModelXattrs(ReferenceModel model) {
    this.model = model;
  }

  Result setXattr(Mutation.SetXattr wish) {
    ModelFailure.unless(wish.flags() >= 0 && wish.flags() <= 7, Errno.EINVAL);
    String name = checkXattrName(wish.name());
    ModelFailure.unless(wish.value().length() <= 65_536, Errno.E2BIG);
    ModelNode node = model.node(wish.inode());
    node.requireChangeable(false);
    if (name.startsWith("system.")) {
      return setAccessList(node, wish);
    }
    checkXattrRight(node, name, wish.credentials());
    boolean exists = node.xattrs.containsKey(wish.name());
    ModelFailure.unless(!exists || (wish.flags() & 1) == 0, Errno.EEXIST);
    ModelFailure.unless(exists || (wish.flags() & 2) == 0, Errno.ENODATA);
    ByteString before = node.xattrs.put(wish.name(), wish.value());
    if ((wish.flags() & 4) == 0 || !Objects.equals(before, wish.value())) {
      model.changed(node);
    }
    return new Result.None();
  }

  Result removeXattr(Mutation.RemoveXattr wish) {
    String name = checkXattrName(wish.name());
    ModelNode node = model.node(wish.inode());
    node.requireChangeable(false);
    if (name.startsWith("system.")) {
      return setAccessList(
          node,
          new Mutation.SetXattr(
              wish.inode(), wish.name(), ByteString.EMPTY, 0, wish.credentials()));
    }
    checkXattrRight(node, name, wish.credentials());
    ModelFailure.unless(node.xattrs.remove(wish.name()) != null, Errno.ENODATA);
    model.changed(node);
    return new Result.None();
  }

  private Result setAccessList(ModelNode node, Mutation.SetXattr wish) {
    boolean list = ModelAccessList.isList(wish.value());
    boolean access = wish.name().equals(ACCESS);
    Credentials who = wish.credentials();
    ModelFailure.unless(node.type != FileType.SYMLINK, Errno.EOPNOTSUPP);
    ModelFailure.unless(access || node.isDirectory() || !list, Errno.EACCES);
    ModelFailure.unless(who.uid() == 0 || who.uid() == node.uid, Errno.EPERM);
    if (!list) {
      if (node.xattrs.remove(wish.name()) != null) {
        model.changed(node);
      }
      return new Result.None();
    }
    ModelAccessList given = ModelAccessList.read(wish.value());
    ByteString listBefore = node.xattrs.get(wish.name());
    int permissionsBefore = node.permissions;
    node.xattrs.put(wish.name(), given.bytes());
    if (access) {
      boolean member = who.uid() == 0 || who.inGroup(node.gid);
      node.permissions = (node.permissions & (member ? 07000 : 05000)) | given.mode();
      if (given.isJustAMode()) {
        node.xattrs.remove(wish.name());
      }
    }
    boolean sameList = Objects.equals(listBefore, node.xattrs.get(wish.name()));
    if ((wish.flags() & 4) == 0 || !sameList || node.permissions != permissionsBefore) {
      model.changed(node);
    }
    return new Result.None();
  }

  /** What a new node gets from its directory; false if nothing. */
  static boolean inherit(ModelNode node, ModelNode parent) {
    ByteString value = parent.xattrs.get(DEFAULT);
    if (value == null) {
      return false;
    }
    ModelAccessList list = ModelAccessList.read(value);
    list.chmod(list.mode() & node.permissions);
    node.permissions = (node.permissions & 07000) | list.mode();
    if (!list.isJustAMode()) {
      node.xattrs.put(ACCESS, list.bytes());
    }
    if (node.isDirectory()) {
      node.xattrs.put(DEFAULT, value);
    }
    return true;
  }

  private static String checkXattrName(ByteString bytes) {
    String name = new String(bytes.toByteArray(), StandardCharsets.ISO_8859_1);
    ModelFailure.unless(!name.isEmpty() && name.length() <= 255, Errno.ERANGE);
    ModelFailure.unless(name.indexOf('\0') < 0, Errno.EINVAL);
    for (String prefix : new String[] {"user.", "trusted.", "security."}) {
      if (name.startsWith(prefix)) {
        ModelFailure.unless(name.length() > prefix.length(), Errno.EINVAL);
        return name;
      }
    }
    ModelFailure.unless(bytes.equals(ACCESS) || bytes.equals(DEFAULT), Errno.EOPNOTSUPP);
    return name;
  }

  private static void checkXattrRight(ModelNode node, String name, Credentials who) {
    if (!name.startsWith("user.")) {
      ModelFailure.unless(who.uid() == 0, Errno.EPERM);
      return;
    }
    ModelFailure.unless(node.type == FileType.REGULAR || node.isDirectory(), Errno.EPERM);
    boolean sticky = node.isDirectory() && (node.permissions & 01000) != 0;
    ModelFailure.unless(!sticky || who.uid() == 0 || who.uid() == node.uid, Errno.EPERM);
  }
}
