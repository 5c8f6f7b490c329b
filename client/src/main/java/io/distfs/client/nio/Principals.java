package io.distfs.client.nio;

import io.distfs.shared.cache.LruMap;
import io.distfs.shared.error.FsException;
import io.distfs.shared.libc.Accounts;
import io.distfs.shared.setting.SettingsOwner;
import java.io.IOException;
import java.nio.file.attribute.GroupPrincipal;
import java.nio.file.attribute.UserPrincipal;
import java.nio.file.attribute.UserPrincipalLookupService;
import java.nio.file.attribute.UserPrincipalNotFoundException;
import java.util.Collections;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Users and groups by the names that they have on this machine. Thread-safe; blocks. */
final class Principals extends UserPrincipalLookupService {
  private static final int NAMES_MAX = 4096;

  private final Map<SettingsOwner, String> names =
      Collections.synchronizedMap(new LruMap<>(NAMES_MAX, LruMap.Use.ACCESS));

  /** Its name is looked up only on demand. */
  private class Account implements UserPrincipal {
    private final SettingsOwner id;

    Account(SettingsOwner id) {
      this.id = id;
    }

    @Override
    public String getName() {
      String name = names.get(id);
      if (name == null) {
        name = Accounts.name(id);
        names.put(id, name);
      }
      return name;
    }

    @Override
    public boolean equals(@Nullable Object other) {
      return other instanceof Account account && id.equals(account.id);
    }

    @Override
    public int hashCode() {
      return id.hashCode();
    }

    @Override
    public String toString() {
      return getName();
    }
  }

  private final class Group extends Account implements GroupPrincipal {
    Group(SettingsOwner id) {
      super(id);
    }
  }

  UserPrincipal user(int uid) {
    return new Account(SettingsOwner.user(uid));
  }

  GroupPrincipal group(int gid) {
    return new Group(SettingsOwner.group(gid));
  }

  @Override
  public UserPrincipal lookupPrincipalByName(String name) throws IOException {
    return new Account(find(SettingsOwner.Kind.USER, name));
  }

  @Override
  public GroupPrincipal lookupPrincipalByGroupName(String name) throws IOException {
    return new Group(find(SettingsOwner.Kind.GROUP, name));
  }

  /** A principal of another provider counts by its name, as in a copy from there. */
  static int idOf(SettingsOwner.Kind kind, UserPrincipal principal) throws IOException {
    if (kind == SettingsOwner.Kind.USER && principal instanceof GroupPrincipal) {
      throw new IOException("the group " + principal + " cannot be an owner");
    }
    return (int) (principal instanceof Account own ? own.id : find(kind, principal.getName())).id();
  }

  private static SettingsOwner find(SettingsOwner.Kind kind, String name) throws IOException {
    try {
      return Accounts.parse(kind, name);
    } catch (FsException e) {
      throw Failures.causedBy(e, new UserPrincipalNotFoundException(name));
    }
  }
}
