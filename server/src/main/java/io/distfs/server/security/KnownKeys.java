package io.distfs.server.security;

import io.distfs.rules.query.AccessReader;
import io.distfs.rules.query.StateFacts;
import io.distfs.rules.row.MetaStore;
import io.distfs.server.metadata.AppliedCommands;
import io.distfs.server.metadata.MetadataState;
import io.distfs.shared.id.ServerId;
import io.distfs.shared.key.KeyDirectory;
import io.distfs.shared.key.KeyHolder;
import io.distfs.shared.key.KeyId;
import io.distfs.shared.message.AccessChange;
import io.distfs.shared.message.Command;
import io.distfs.shared.message.HealingChange;
import io.distfs.shared.message.KeyedServer;
import io.distfs.shared.message.KnownKey;
import io.distfs.shared.message.MemberChange;
import io.distfs.shared.message.Mutation;
import io.distfs.shared.message.Outcome;
import io.distfs.shared.runtime.Ordered;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The keys in the state as applied on this server, in memory: at most some 10 MB. It has followed
 * an entry before whoever proposed that hears of it. Other servers count too of which the state
 * does not tell yet, and this server has heard. Thread-safe.
 */
public final class KnownKeys implements KeyDirectory {
  private final MetadataState state;
  private final Neighbours neighbours;
  private volatile Content content;

  /**
   * What is known at a time.
   *
   * @param holders changes with each mount
   * @param servers those that have a key
   * @param machines names of their machines
   */
  private record Content(
      Map<KeyId, KeyHolder> holders, List<KeyedServer> servers, Map<ServerId, String> machines) {}

  /** Those of a state, to which no entries are applied yet. */
  public KnownKeys(MetadataState state, Neighbours neighbours) {
    this.state = state;
    this.neighbours = neighbours;
    this.content = read();
    state.onApplied(
        new AppliedCommands() {
          @Override
          public void applied(List<Command> commands, List<Outcome> outcomes) {
            commands.forEach(command -> follow(command.mutation()));
          }

          @Override
          public void stateReplaced() {
            neighbours.forget(read().machines().keySet());
            change();
          }
        });
  }

  @Override
  public @Nullable KeyHolder holder(KeyId key) {
    return content.holders().get(key);
  }

  /** The servers that other machines can reach, as they have a key; in order of their numbers. */
  public List<KeyedServer> servers() {
    return content.servers();
  }

  /** Names of the machines of servers, as far as the state tells. */
  Map<ServerId, String> machines() {
    return content.machines();
  }

  /** What another server says of all of them counts, where the state does not tell. */
  public void heard(List<KeyedServer> servers) {
    if (neighbours.learn(servers)) {
      content = read();
    }
  }

  private void follow(Mutation mutation) {
    switch (mutation) {
      case Mutation.Access(AccessChange.Enroll enroll) -> enrolled(enroll.key());
      case Mutation.Access(AccessChange.AddMount added) -> enrolled(added.key());
      case Mutation.Access(AccessChange.SponsorMount added) -> enrolled(added.key());
      case Mutation.Access(AccessChange.AddServer added) -> told(added.key());
      case Mutation.Access(AccessChange.RemoveKey _) -> change();
      case Mutation.SeatServer _ -> change(); // the key of the one before it is gone
      case Mutation.Members(MemberChange.Join joined) -> told(joined.key());
      case Mutation.Members(MemberChange.Remove _) -> change();
      case Mutation.Heal(HealingChange.Retire _) -> change();
      default -> {}
    }
  }

  /** The state has told of a server's key, which counts more than what was heard of it before. */
  private void told(KeyId key) {
    try (MetaStore.Snapshot snapshot = state.snapshot()) {
      KnownKey known = new AccessReader(snapshot).key(key);
      if (known != null && known.holder() instanceof KeyHolder.Server(ServerId server)) {
        neighbours.forget(Set.of(server));
      }
    }
    change();
  }

  /** After a crash the state may begin without these servers, and only they can lead it on. */
  private void change() {
    content = read();
    neighbours.keep(content.servers());
  }

  /** By itself: a thousand machines may come in at once. */
  private void enrolled(KeyId key) {
    try (MetaStore.Snapshot snapshot = state.snapshot()) {
      KnownKey known = new AccessReader(snapshot).key(key);
      if (known != null && known.holder() != null) { // else it was refused
        content.holders().put(key, known.holder());
      }
    }
  }

  private Content read() {
    Map<KeyId, KeyHolder> holders = new ConcurrentHashMap<>();
    Map<ServerId, KeyedServer> servers = new TreeMap<>();
    Map<ServerId, String> machines = new HashMap<>();
    try (MetaStore.Snapshot snapshot = state.snapshot()) {
      List<KnownKey> rows = new AccessReader(snapshot).keys();
      for (KeyedServer heard : heardOnly(rows, new StateFacts(snapshot))) {
        holders.put(heard.key(), new KeyHolder.Server(heard.server()));
        servers.put(heard.server(), heard);
      }
      for (KnownKey known : rows) {
        KeyHolder holder = known.holder();
        if (holder != null) {
          holders.put(known.key(), holder);
        }
        if (holder instanceof KeyHolder.Server server && known.address() != null) {
          servers.put(server.id(), new KeyedServer(server.id(), known.address(), known.key()));
          machines.put(server.id(), known.machine());
        }
      }
    }
    return new Content(holders, List.copyOf(servers.values()), Ordered.copyOf(machines));
  }

  /** Whose key the state knows, or has removed, is judged by the state; so is who was replaced. */
  private List<KeyedServer> heardOnly(List<KnownKey> rows, StateFacts facts) {
    Set<KeyId> known = rows.stream().map(KnownKey::key).collect(Collectors.toSet());
    return neighbours.servers().stream()
        .filter(heard -> !known.contains(heard.key()))
        .filter(heard -> !facts.members().isOver(heard.server(), facts.clusterMap()))
        .toList();
  }
}
