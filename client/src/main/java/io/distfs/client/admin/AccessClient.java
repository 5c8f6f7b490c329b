package io.distfs.client.admin;

import io.distfs.shared.cluster.HostPort;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.fs.FileName;
import io.distfs.shared.fs.FileType;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.key.Token;
import io.distfs.shared.message.AdminAnswer;
import io.distfs.shared.message.AdminRequest;
import io.distfs.shared.message.Answer;
import io.distfs.shared.message.KnownKey;
import io.distfs.shared.message.MemberChange;
import io.distfs.shared.message.Query;
import io.distfs.shared.message.ScopeInfo;
import io.distfs.shared.transport.AdminRpcs;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Makes tokens, and sees to whose keys count: for root on the machine of a server. Thread-safe;
 * every call blocks for a bounded time, and throws an FsException with what is in the way.
 */
public final class AccessClient implements AutoCloseable {
  private final AdminClient client;

  /** A client of the cluster these servers belong to. */
  public AccessClient(List<HostPort> servers) {
    this.client = new AdminClient(servers);
  }

  /** Makes a token, whose secret nobody tells a second time. */
  public Token newToken(AdminRequest.MakeToken request) {
    return switch (ask(request)) {
      case AdminAnswer.NewToken made -> made.token();
      case AdminAnswer other -> throw unexpected(other);
    };
  }

  /** The directory at these names from the filesystem's root. Follows no symbolic link. */
  public InodeId directory(List<FileName> path) {
    InodeId directory = InodeId.ROOT;
    for (FileName name : path) {
      var found = (Answer.Chain) client.query(new Query.Lookup(directory, List.of(name), 0));
      if (found.steps().isEmpty()) {
        throw new FsException(Errno.ENOENT, "'" + name + "' does not exist");
      }
      if (found.steps().getFirst().type() != FileType.DIRECTORY) {
        throw new FsException(Errno.ENOTDIR, "'" + name + "' is not a directory");
      }
      directory = found.steps().getFirst().inode();
    }
    return directory;
  }

  /** The scopes of all tokens or all keys that have one, by their numbers. */
  public Map<Integer, ScopeInfo> scopes(boolean ofTokens) {
    SortedMap<Integer, ScopeInfo> all = new TreeMap<>();
    while (ask(new AdminRequest.ListScopes(ofTokens, all.isEmpty() ? 0 : all.lastKey()))
            instanceof AdminAnswer.Scopes(var page)
        && !page.isEmpty()) {
      all.putAll(page);
    }
    return all;
  }

  /** All tokens, without their secrets. */
  public AdminAnswer.Tokens tokens() {
    return switch (ask(new AdminRequest.ListTokens())) {
      case AdminAnswer.Tokens tokens -> tokens;
      case AdminAnswer other -> throw unexpected(other);
    };
  }

  /** Ends a token. */
  public void revoke(int token) {
    done(new AdminRequest.RevokeToken(token));
  }

  /** All keys, in order of their numbers. */
  public List<KnownKey> keys() {
    List<KnownKey> all = new ArrayList<>();
    while (true) {
      int after = all.isEmpty() ? 0 : all.getLast().number();
      switch (ask(new AdminRequest.ListKeys(after))) {
        case AdminAnswer.Keys(List<KnownKey> keys) when keys.isEmpty() -> {
          return all;
        }
        case AdminAnswer.Keys(List<KnownKey> keys) -> all.addAll(keys);
        case AdminAnswer other -> throw unexpected(other);
      }
    }
  }

  /** The first entries of the audit log whose numbers are above this one. */
  public AdminAnswer.Audit audit(long after) {
    return switch (ask(new AdminRequest.ListAudit(after))) {
      case AdminAnswer.Audit page -> page;
      case AdminAnswer other -> throw unexpected(other);
    };
  }

  /** Takes a key's rights away. */
  public void removeKey(int number) {
    done(new AdminRequest.RemoveKey(number));
  }

  /** Changes what the cluster wants of its servers. */
  public void change(MemberChange change) {
    done(new AdminRequest.ChangeMembers(change));
  }

  private void done(AdminRequest request) {
    AdminAnswer answer = ask(request);
    if (!(answer instanceof AdminAnswer.Done)) {
      throw unexpected(answer);
    }
  }

  private AdminAnswer ask(AdminRequest request) {
    return client.askSocket(AdminRpcs.ADMIN, request);
  }

  private static IllegalStateException unexpected(AdminAnswer answer) {
    return new IllegalStateException("answer of the wrong kind: " + answer);
  }

  @Override
  public void close() {
    client.close();
  }
}
