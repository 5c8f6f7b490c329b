package io.distfs.shared.key;

import io.distfs.shared.fs.Credentials;

/** Which users and groups the callers on a machine with a {@link Scope} act as. Immutable. */
public sealed interface UserMapping {

  /** The user and group that {@link SquashRoot} puts in root's place, as NFS does. */
  int NOBODY = 65_534;

  /** The mapping that changes nothing. */
  static UserMapping none() {
    return new None();
  }

  /** The credentials that a caller acts with. */
  Credentials apply(Credentials caller);

  /** Whether some caller acts as this user. */
  boolean includesUser(int uid);

  /** Whether some caller is in this group. */
  boolean includesGroup(int gid);

  /** Whether no caller acts as root. */
  default boolean isMapping() {
    return !includesUser(0);
  }

  /** Whether a client that keeps to the mapping can send these credentials. */
  default boolean produces(Credentials sent) {
    return includesUser(sent.uid())
        && includesGroup(sent.gid())
        && sent.groups().stream().allMatch(this::includesGroup);
  }

  /** Every caller is who the machine says. */
  record None() implements UserMapping {
    @Override
    public Credentials apply(Credentials caller) {
      return caller;
    }

    @Override
    public boolean includesUser(int uid) {
      return true;
    }

    @Override
    public boolean includesGroup(int gid) {
      return true;
    }
  }

  /** User 0 and group 0 become {@link #NOBODY}. */
  record SquashRoot() implements UserMapping {
    @Override
    public Credentials apply(Credentials caller) {
      return produces(caller)
          ? caller
          : new Credentials(
              squash(caller.uid()),
              squash(caller.gid()),
              caller.groups().stream().map(SquashRoot::squash).toList());
    }

    private static int squash(int id) {
      return id == 0 ? NOBODY : id;
    }

    @Override
    public boolean includesUser(int uid) {
      return uid != 0;
    }

    @Override
    public boolean includesGroup(int gid) {
      return gid != 0;
    }
  }

  /** Every caller acts as one user. None of its IDs is 0. */
  record User(Credentials user) implements UserMapping {
    /** Most supplementary groups. */
    public static final int GROUPS_MAX = 64;

    public User {
      if (user.isRoot() || user.inGroup(0) || user.groups().size() > GROUPS_MAX) {
        throw new IllegalArgumentException(
            "want IDs other than 0, and at most " + GROUPS_MAX + " further groups");
      }
    }

    @Override
    public Credentials apply(Credentials caller) {
      return user;
    }

    @Override
    public boolean includesUser(int uid) {
      return uid == user.uid();
    }

    @Override
    public boolean includesGroup(int gid) {
      return user.inGroup(gid);
    }
  }
}
