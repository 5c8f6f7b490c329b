package io.distfs.shared.wire;

import static io.distfs.shared.wire.Values.KEY;
import static io.distfs.shared.wire.Values.MAP;
import static io.distfs.shared.wire.Values.NEW_YEAR;

import io.distfs.shared.cluster.HostPort;
import io.distfs.shared.error.Errno;
import io.distfs.shared.fs.ByteString;
import io.distfs.shared.fs.Timestamp;
import io.distfs.shared.id.ServerId;
import io.distfs.shared.id.SessionId;
import io.distfs.shared.key.KeyHolder;
import io.distfs.shared.key.Token;
import io.distfs.shared.message.AccessChange;
import io.distfs.shared.message.AdminAnswer;
import io.distfs.shared.message.AdminRequest;
import io.distfs.shared.message.AuditEntry;
import io.distfs.shared.message.AwaitedMount;
import io.distfs.shared.message.ClusterState;
import io.distfs.shared.message.EnrolReply;
import io.distfs.shared.message.EnrolRequest;
import io.distfs.shared.message.IssuedToken;
import io.distfs.shared.message.KeyedServer;
import io.distfs.shared.message.KnownKey;
import io.distfs.shared.message.MemberChange;
import io.distfs.shared.message.ScopeInfo;
import io.distfs.shared.message.ServerReport;
import io.distfs.shared.message.ServerWish;
import io.distfs.shared.message.WaitingServer;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;

/** One of each message that has to do with keys and tokens. */
final class AccessSamples {
  private static final HostPort PLACE = new HostPort("c", 7400);
  private static final HostPort HERE = new HostPort("127.0.0.1", 7400);
  private static final KeyedServer SERVER = new KeyedServer(new ServerId(3), PLACE, KEY);
  private static final WaitingServer WAITING =
      new WaitingServer(new ServerId(4), PLACE, new ServerId(3), WaitingServer.Reason.METADATA);
  private static final EnrolReply REPLY = new EnrolReply(MAP.cluster(), List.of(SERVER));
  private static final ByteString SECRET = ByteString.of("sixteen letters!");

  private AccessSamples() {}

  static List<Sample<?>> all() {
    List<Sample<?>> all = new ArrayList<>();
    EnrolRequest request = new EnrolRequest(7, SECRET, "x", null, null);
    all.add(new Sample<>("access/enrol", request, EnrolCodec.REQUEST));
    all.add(new Sample<>("access/enrol-passed-on", request.ofKey(KEY), EnrolCodec.REQUEST));
    all.add(new Sample<>("access/enrol-reply", REPLY, EnrolCodec.REPLY));
    ServerWish wish =
        new ServerWish(new UUID(3, 4), null, HERE, PLACE, 5, new ServerId(3), true, null);
    all.add(
        new Sample<>(
            "access/enrol-server",
            new EnrolRequest(7, SECRET, "d", null, wish),
            EnrolCodec.REQUEST));
    all.add(
        new Sample<>(
            "access/enrol-server-reply",
            new EnrolReply(
                MAP.cluster(),
                List.of(SERVER),
                new EnrolReply.Place(new ServerId(4), MAP, 5, null)),
            EnrolCodec.REPLY));
    requests()
        .forEach(
            (name, value) -> all.add(new Sample<>("access/" + name, value, AdminCodec.REQUEST)));
    answers()
        .forEach(
            (name, value) -> all.add(new Sample<>("access/" + name, value, AdminCodec.ANSWER)));
    all.add(
        new Sample<>(
            "access/report",
            new ServerReport(new ServerId(3), 0, 0, 0, 9, 0, false)
                .withKey(new AccessChange.AddServer(KEY, new ServerId(3), PLACE, "c")),
            ReportCodec.REPORT));
    all.add(state("access/cluster-state", List.of(), List.of()));
    all.add(state("access/cluster-state-joining", List.of(WAITING), List.of()));
    AwaitedMount mount = new AwaitedMount(new SessionId(5), ByteString.of("x:/m"), 6000);
    all.add(state("access/cluster-state-awaited", List.of(), List.of(mount)));
    return all;
  }

  private static Sample<ClusterState> state(
      String name, List<WaitingServer> waiting, List<AwaitedMount> awaited) {
    ClusterState.Local local =
        new ClusterState.Local(4, null, "", null, List.of(SERVER), waiting, awaited);
    return new Sample<>(
        name, new ClusterState(MAP, new ServerId(1), null, List.of(), local), ClusterCodec.STATE);
  }

  private static Map<String, AdminRequest> requests() {
    Map<String, AdminRequest> all = new LinkedHashMap<>();
    all.put("make-token", new AdminRequest.MakeToken(Token.Role.MOUNT, 3600, 5));
    all.put(
        "make-scoped-token", new AdminRequest.MakeToken(Token.Role.MOUNT, 3600, 5, Values.SCOPE));
    all.put("list-scopes", new AdminRequest.ListScopes(true, 17));
    all.put("revoke-token", new AdminRequest.RevokeToken(7));
    all.put("list-tokens", new AdminRequest.ListTokens());
    all.put("list-keys", new AdminRequest.ListKeys(17));
    all.put("list-audit", new AdminRequest.ListAudit(17));
    all.put("remove-key", new AdminRequest.RemoveKey(17));
    all.put("add-mount", new AdminRequest.AddMount(KEY, "x"));
    all.put(
        "add-server",
        new AdminRequest.AddServer(
            KEY, "d", new ServerWish(new UUID(3, 4), null, HERE, PLACE, 5, null, false, null)));
    all.put("change-members", new AdminRequest.ChangeMembers(new MemberChange.SetCopies(2)));
    return all;
  }

  private static Map<String, AdminAnswer> answers() {
    Map<String, AdminAnswer> all = new LinkedHashMap<>();
    all.put("done", new AdminAnswer.Done());
    all.put(
        "new-token",
        new AdminAnswer.NewToken(
            new Token(Token.Role.MOUNT, 7, SECRET, List.of(Token.Server.of(PLACE, KEY)), false)));
    all.put(
        "tokens",
        new AdminAnswer.Tokens(
            NEW_YEAR, List.of(new IssuedToken(7, Token.Role.SERVER, NEW_YEAR, 5))));
    KeyHolder server = new KeyHolder.Server(new ServerId(3));
    all.put(
        "keys",
        new AdminAnswer.Keys(
            List.of(
                new KnownKey(1, KEY, server, PLACE, "c", NEW_YEAR),
                KnownKey.ofMount(2, KEY, "x", NEW_YEAR),
                new KnownKey(3, KEY, null, null, "d", NEW_YEAR))));
    all.put(
        "audit",
        new AdminAnswer.Audit(
            new Timestamp(9, 0),
            5,
            3,
            List.of(
                new AuditEntry(4, 7, "a", null, null, null, "d", Errno.OK),
                new AuditEntry(5, 8, "b", 2, "x", ByteString.of("/p"), "", Errno.EROFS))));
    all.put(
        "scopes",
        new AdminAnswer.Scopes(
            new TreeMap<>(Map.of(7, new ScopeInfo(Values.SCOPE, ByteString.of("/a"))))));
    all.put("enrolled", new AdminAnswer.Enrolled(REPLY));
    return all;
  }
}
