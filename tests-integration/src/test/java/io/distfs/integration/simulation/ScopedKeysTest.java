package io.distfs.integration.simulation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.distfs.client.admin.AdminSession;
import io.distfs.client.admin.SnapshotClient;
import io.distfs.client.meta.MetadataClient;
import io.distfs.client.vfs.Vfs;
import io.distfs.rules.row.Keys;
import io.distfs.rules.row.MetaReader;
import io.distfs.rules.row.Table;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.fs.AttributeChange;
import io.distfs.shared.fs.Attributes;
import io.distfs.shared.fs.BlockInfo;
import io.distfs.shared.fs.Credentials;
import io.distfs.shared.fs.FileMap;
import io.distfs.shared.fs.FileName;
import io.distfs.shared.fs.NewMode;
import io.distfs.shared.fs.StorageClass;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.id.SessionId;
import io.distfs.shared.id.SnapshotIds;
import io.distfs.shared.key.Right;
import io.distfs.shared.key.Scope;
import io.distfs.shared.key.UserMapping;
import io.distfs.shared.maintenance.JobProgress;
import io.distfs.shared.maintenance.Operation;
import io.distfs.shared.message.Answer;
import io.distfs.shared.message.AwaitRecall;
import io.distfs.shared.message.Footprint;
import io.distfs.shared.message.Mutation;
import io.distfs.shared.message.Outcome;
import io.distfs.shared.message.Query;
import io.distfs.shared.message.Result;
import io.distfs.shared.setting.Setting;
import io.distfs.shared.setting.SettingsOwner;
import io.distfs.shared.store.StoreRequest;
import io.distfs.shared.transport.Identity;
import io.distfs.shared.transport.MessageKind;
import io.distfs.shared.transport.MetadataRpcs;
import io.distfs.shared.wire.CommandCodec;
import io.distfs.shared.wire.Messages;
import io.distfs.shared.wire.MutationSamples;
import io.distfs.shared.wire.RecallCodec;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** What a scoped key gets of another tree, and what its own costs. */
@InSimulatedTime
class ScopedKeysTest {
  private static final int FILES = 20;
  private static final int SMALL_BYTES = 5000;
  private static final Credentials MAPPED = new Credentials(1000, 1000, List.of());

  @TempDir private Path directory;

  /** Two trees, each with a mount. */
  private final class Rig {
    final Cluster cluster;
    final Administrator administrator;
    final Homes homes;
    final Confinement confinement;
    final InodeId own;
    final InodeId other;
    final Host host = new Host("own");

    Rig(SimulatedNetwork network, String knobs) {
      cluster = Cluster.started(network, directory, "session_seconds 20\n" + knobs);
      administrator = new Administrator(cluster);
      homes = new Homes(administrator.kernel.vfs);
      administrator.configure(homes.top);
      confinement = new Confinement(cluster, homes.top);
      own = homes.addPlace(homes.top);
      other = homes.addPlace(homes.top);
      ReachModel _ =
          confinement.enrol(host, new Scope(own, EnumSet.allOf(Right.class), UserMapping.none()));
    }

    AdminSession session(Host on) {
      return new AdminSession(
          new SimulatedRpc(cluster.network, on, Identity.client()),
          cluster.addresses(),
          on.name,
          UnaryOperator.identity());
    }

    List<InodeId> makeFiles(Vfs by, InodeId parent, int size) {
      return IntStream.range(0, FILES)
          .mapToObj(i -> Homes.makeFile(by, parent, FileName.of("f" + i), Homes.OPEN_FILE, size))
          .toList();
    }
  }

  @Test
  void everyRequestThatPointsOutsideIsRefusedWithoutEffect(SimulatedNetwork network) {
    Rig rig = new Rig(network, "");
    InodeId file =
        Homes.makeFile(
            rig.homes.vfs, rig.other, FileName.of("a.txt"), Homes.OPEN_FILE, SMALL_BYTES);
    CrowdMember reader = new CrowdMember(rig.cluster, 0, CrowdMember.Type.MOUNT);
    Cluster.sleep(Duration.ofSeconds(5));
    reader.run(
        vfs ->
            Homes.requireContent(
                vfs, vfs.lookup(rig.other, FileName.of("a.txt")).inode(), SMALL_BYTES));
    reader.run(Vfs::syncAll);
    List<AwaitRecall.Recall> recalls = new ArrayList<>();
    rig.cluster.network.taps.add(
        (sent, reply) -> {
          if (sent.kind() == MessageKind.AWAIT_RECALL) {
            recalls.addAll(RecallCodec.RECALLS.decode(reply.header().duplicate()).recalls());
          }
        });
    List<String> before = rowsOfFiles(rig.cluster);
    MetadataClient metadata = rig.session(rig.host).metadata();
    List<Object> requests =
        Stream.concat(MutationSamples.all().values().stream(), Messages.queries().stream())
            .filter(request -> Intruder.isReplayable(request) && !isFiltered(request))
            .toList();
    for (Object request : requests) {
      int fields = Messages.find(request, InodeId.class).size();
      for (InodeId outside : List.of(rig.other, file)) {
        for (int field = 0; field < fields; field++) {
          AtomicInteger left = new AtomicInteger(field);
          Object aimed =
              Messages.replace(
                  Messages.replace(request, SessionId.class, _ -> metadata.session().id()),
                  InodeId.class,
                  _ -> left.getAndDecrement() == 0 ? outside : rig.own);
          FsException refusal =
              catchThrowableOfType(
                  FsException.class,
                  () -> {
                    Object _ =
                        aimed instanceof Query query
                            ? metadata.query(query)
                            : requireAllParts(metadata.mutate((Mutation) aimed));
                  });
          assertThat(refusal)
              .as("%s", aimed)
              .isNotNull()
              .extracting(FsException::errno)
              .isIn(Errno.ESTALE, Errno.EINVAL, Errno.EPERM);
        }
      }
    }
    assertThat(requests).hasSizeGreaterThan(50);
    assertThat(recalls).isEmpty();
    assertThat(rowsOfFiles(rig.cluster)).isEqualTo(before);
  }

  /** A redo reports its refusal as the outcome of its last step. */
  private static Result requireAllParts(Result result) {
    if (result instanceof Result.Parts parts && parts.outcomes().getLast().errno() != Errno.OK) {
      throw new FsException(parts.outcomes().getLast().errno(), "a step is refused");
    }
    return result;
  }

  /** These lose what lies outside, and {@link Confinement} watches their responses. */
  private static boolean isFiltered(Object request) {
    return request instanceof Query.Prefetch
        || request instanceof Query.GetUsage
        || request instanceof Query.ReadDirectories;
  }

  private static List<String> rowsOfFiles(Cluster cluster) {
    List<String> all = new ArrayList<>();
    for (Table table :
        EnumSet.complementOf(EnumSet.of(Table.META, Table.SESSION, Table.OUTCOME, Table.AUDIT))) {
      try (MetaReader.Cursor rows = cluster.witness.rows().scan(table, Keys.FIRST, Keys.END)) {
        while (rows.next()) {
          all.add(table + " " + Keys.hex(rows.key()) + " " + Keys.hex(rows.value()));
        }
      }
    }
    return all;
  }

  @Test
  void aPlainPackShowsNothingOfAnotherTree(SimulatedNetwork network) {
    readFromSharedPack(new Rig(network, ""), Setting.OFF);
  }

  @Test
  void aCompressedPackShowsNothingOfAnotherTree(SimulatedNetwork network) {
    readFromSharedPack(new Rig(network, "compression 1"), Setting.OFF);
  }

  @Test
  void aCodedPackShowsNothingOfAnotherTree(SimulatedNetwork network) {
    readFromSharedPack(new Rig(network, ""), new StorageClass.Coded(2, 1).number());
  }

  @Test
  void aPackInAStoreShowsNothingOfAnotherTree(SimulatedNetwork network) {
    Rig rig = new Rig(network, "compression 2");
    rig.administrator.commands.achieve(new StoreRequest.Add(ClassChanges.STORE));
    readFromSharedPack(rig, ClassChanges.STORE.id().number());
  }

  private static void readFromSharedPack(Rig rig, long storageClass) {
    List<InodeId> own = rig.makeFiles(rig.homes.vfs, rig.own, SMALL_BYTES);
    List<InodeId> others = rig.makeFiles(rig.homes.vfs, rig.other, SMALL_BYTES);
    MetadataClient unscoped = rig.session(rig.administrator.host).metadata();
    Result _ =
        unscoped.mutate(
            new Mutation.ChangeSettings(
                SettingsOwner.of(rig.homes.top),
                Map.of(Setting.CLASS, storageClass, Setting.PACK, 1L)));
    JobProgress _ = rig.administrator.commands.complete(Operation.MIGRATE_NOW, 0);
    BlockInfo pack = blockOf(unscoped, own.getLast());
    assertThat(blockOf(unscoped, others.getFirst()).block()).isEqualTo(pack.block());
    assertThat(pack.location().isMoved()).isEqualTo(storageClass != Setting.OFF);
    assertThat(pack.encoding().isCompressed())
        .isEqualTo(rig.cluster.scenario.has(Scenario.Knob.COMPRESSION));
    AtomicLong received = new AtomicLong();
    rig.cluster.network.taps.add(
        (sent, reply) ->
            received.addAndGet(sent.from().equals(rig.host) ? reply.payload().bytes() : 0));
    new CrowdMember(rig.cluster, rig.host, CrowdMember.Type.MOUNT)
        .run(vfs -> own.forEach(file -> Homes.requireContent(vfs, file, SMALL_BYTES)));
    assertThat(received).hasValue((long) FILES * SMALL_BYTES);
    MetadataClient scoped = rig.session(rig.host).metadata();
    Query lookup = new Query.Lookup(rig.own, List.of(FileName.of("f" + (FILES - 1))), 0, true);
    assertThat(Messages.find(scoped.query(lookup), FileMap.class))
        .as("the same tickets, and no checksum of the pack")
        .isEqualTo(
            Messages.find(
                scoped.query(new Query.GetFileMap(own.getLast(), 0, Long.MAX_VALUE)),
                FileMap.class));
  }

  private static BlockInfo blockOf(MetadataClient metadata, InodeId file) {
    return ((Answer.Map) metadata.query(new Query.GetFileMap(file, 0, SMALL_BYTES)))
        .map()
        .blocks()
        .getFirst();
  }

  @Test
  void aScopedKeyNeedsNoMoreRequests(SimulatedNetwork network) {
    Rig rig = new Rig(network, "remote 1");
    Map<MessageKind, Long> unscoped = requestsOfWork(rig, new Host("unscoped"), rig.other);
    assertThat(unscoped)
        .containsKeys(MessageKind.LEASED_MUTATE, MessageKind.LEASED_QUERY, MessageKind.BLOCK_READ);
    assertThat(requestsOfWork(rig, rig.host, rig.own)).isEqualTo(unscoped);
  }

  /** Reads files of another client, and writes and renames its own, each with an fsync. */
  private static Map<MessageKind, Long> requestsOfWork(Rig rig, Host host, InodeId tree) {
    int size = 300_000;
    List<InodeId> files =
        rig.makeFiles(rig.homes.vfs, rig.homes.makeDirectory(rig.homes.vfs, tree).inode(), size);
    CrowdMember mount = new CrowdMember(rig.cluster, host, CrowdMember.Type.MOUNT);
    Cluster.sleep(Duration.ofSeconds(5));
    Map<MessageKind, Long> counts = new EnumMap<>(MessageKind.class);
    host.observers.add(
        (kind, isResponse) -> {
          if (!isResponse
              && ArbitraryRequests.Family.of(kind) != ArbitraryRequests.Family.SESSIONS) {
            counts.merge(kind, 1L, Long::sum);
          }
        });
    mount.run(
        vfs -> {
          files.forEach(file -> Homes.requireContent(vfs, file, size));
          InodeId work = rig.homes.makeDirectory(vfs, tree).inode();
          for (int bytes : List.of(100, SMALL_BYTES, size)) {
            InodeId _ = Homes.makeFile(vfs, work, FileName.of("new"), Homes.OPEN_FILE, bytes);
            vfs.syncAll();
            vfs.rename(
                work, FileName.of("new"), work, FileName.of("f" + bytes), 0, Credentials.ROOT);
            vfs.syncAll();
          }
        });
    Map<MessageKind, Long> work = new EnumMap<>(counts);
    mount.run(Vfs::close);
    return work;
  }

  /** A reservation beyond the free space makes the leader look at the file's quotas. */
  @Test
  void aHugeReservationInASnapshotIsRefused(SimulatedNetwork network) {
    Rig rig = new Rig(network, "");
    InodeId file =
        Homes.makeFile(rig.homes.vfs, rig.own, FileName.of("f"), Homes.OPEN_FILE, SMALL_BYTES);
    AdminSession session = rig.session(rig.host);
    InodeId frozen =
        SnapshotIds.of(
            SnapshotIds.slot(new SnapshotClient(session).takeComplete(rig.own, FileName.of("s"))),
            file);
    Cluster.sleep(Duration.ofSeconds(5));
    var allocate = new Mutation.Allocate(frozen, 0, 0, 1L << 60, 0, SimulatedKeys.now());
    assertThat(
            catchThrowableOfType(FsException.class, () -> session.metadata().mutate(allocate))
                .errno())
        .isEqualTo(Errno.EROFS);
  }

  @Test
  void aRetriedRefusalIsAuditedOnce(SimulatedNetwork network) {
    Rig rig = new Rig(network, "");
    List<Tap.Sent> commands = new ArrayList<>();
    rig.cluster.network.taps.add(
        (sent, _) -> {
          if (sent.kind() == MessageKind.MUTATE
              && CommandCodec.decode(sent.header()).mutation() instanceof Mutation.DeleteSnapshot) {
            commands.add(sent);
          }
        });
    MetadataClient metadata = rig.session(rig.host).metadata();
    int before = auditRows(rig.cluster);
    assertThatThrownBy(
            () -> metadata.mutate(new Mutation.DeleteSnapshot(rig.other, FileName.of("a"))))
        .isInstanceOf(FsException.class);
    int once = auditRows(rig.cluster);
    Outcome again =
        new SimulatedRpc(rig.cluster.network, rig.host, Identity.client())
            .ask(
                commands.getFirst().to(),
                MetadataRpcs.MUTATE,
                CommandCodec.decode(commands.getFirst().header()),
                Duration.ofSeconds(5));
    assertThat(again.errno()).isEqualTo(Errno.ESTALE);
    assertThat(auditRows(rig.cluster)).isEqualTo(once).isGreaterThan(before);
  }

  private static int auditRows(Cluster cluster) {
    int count = 0;
    try (MetaReader.Cursor rows = cluster.witness.rows().scan(Table.AUDIT, Keys.FIRST, Keys.END)) {
      while (rows.next()) {
        count++;
      }
    }
    return count;
  }

  @ParameterizedTest
  @EnumSource(names = {"MOUNT", "WITHOUT_LEASES", "WITHOUT_WRITE_BEHIND"})
  void anOpenFileOutlastsItsOnlyLinkInTheTree(CrowdMember.Type type, SimulatedNetwork network) {
    Rig rig = new Rig(network, "");
    Vfs outside = rig.homes.vfs;
    List<InodeId> files = rig.makeFiles(outside, rig.other, SMALL_BYTES).subList(0, 4);
    IntFunction<FileName> name = i -> FileName.of("f" + i);
    for (int i = 0; i < files.size(); i++) {
      Attributes _ = outside.link(files.get(i), rig.own, name.apply(i), Credentials.ROOT);
    }
    outside.syncAll();
    CrowdMember mount = new CrowdMember(rig.cluster, rig.host, type);
    List<Vfs.OpenFile> open = files.subList(0, 2).stream().map(mount::open).toList();
    MetadataClient sameKey = rig.session(rig.host).metadata();
    Consumer<InodeId> requireUnreachable =
        file ->
            assertThatThrownBy(() -> sameKey.query(new Query.GetAttributes(file)))
                .hasMessageStartingWith("ESTALE");

    mount.run(
        vfs -> {
          vfs.unlink(rig.own, name.apply(0), Credentials.ROOT);
          InodeId _ = Homes.makeFile(vfs, rig.own, FileName.of("new"), Homes.OPEN_FILE, 100);
          vfs.rename(rig.own, FileName.of("new"), rig.own, name.apply(1), 0, Credentials.ROOT);
          vfs.unlink(rig.own, name.apply(2), Credentials.ROOT);
        });
    outside.unlink(rig.own, name.apply(3), Credentials.ROOT);
    Cluster.sleep(Duration.ofSeconds(15));
    files.subList(2, 4).forEach(requireUnreachable);
    outside.unlink(rig.other, name.apply(1), Credentials.ROOT);
    Cluster.sleep(Duration.ofSeconds(15));

    for (Vfs.OpenFile file : open) {
      mount.run(
          vfs -> {
            Homes.write(vfs, file, SMALL_BYTES, 2 * SMALL_BYTES);
            vfs.sync(file, false);
            Homes.requireContent(vfs, file, 2 * SMALL_BYTES);
            vfs.release(file);
          });
    }
    Homes.requireContent(outside, files.getFirst(), 2 * SMALL_BYTES);
    Cluster.sleep(Duration.ofSeconds(15));
    files.forEach(requireUnreachable);
  }

  @Test
  void attributesComeWithAMapOnlyIfTheMappedUserMayRead(SimulatedNetwork network) {
    Rig rig = new Rig(network, "");
    var user = new Credentials(1000, 1000, List.of());
    Host host = new Host("mapped");
    ReachModel _ =
        rig.confinement.enrol(host, new Scope(rig.own, Set.of(), new UserMapping.User(user)));
    MetadataClient metadata = rig.session(host).metadata();

    for (int mode : List.of(0100622, 0100644)) {
      FileName name = FileName.of("f" + mode);
      InodeId file = Homes.makeFile(rig.homes.vfs, rig.own, name, NewMode.of(mode), SMALL_BYTES);
      rig.homes.vfs.syncAll();
      for (Query query :
          List.of(
              new Query.Lookup(rig.own, List.of(name), 0, true),
              new Query.GetAttributes(file, true))) {
        assertThat(Messages.find(metadata.query(query), FileMap.class))
            .as("%s of mode %o", query, mode)
            .hasSize(mode == 0100644 ? 1 : 0);
      }
    }
  }

  @Test
  void aMappedUserRemovesAnEmptyDirectoryThatItMayNotList(SimulatedNetwork network) {
    removeAsMappedUser(
        network,
        0777,
        NewMode.of(040700),
        (vfs, entry) -> vfs.removeDirectory(entry.directory(), entry.name(), MAPPED));
  }

  @Test
  void aMappedUserUnlinksInADirectoryThatItMayNotList(SimulatedNetwork network) {
    removeAsMappedUser(
        network,
        0733,
        Homes.OPEN_FILE,
        (vfs, entry) -> vfs.unlink(entry.directory(), entry.name(), MAPPED));
  }

  /** Removes so many of root's inodes from one of root's directories that the mount claims them. */
  private void removeAsMappedUser(
      SimulatedNetwork network,
      int parentPermissions,
      NewMode mode,
      BiConsumer<Vfs, Footprint.Entry> removal) {
    Rig rig = new Rig(network, "");
    Host host = new Host("mapped");
    ReachModel _ =
        rig.confinement.enrol(host, new Scope(rig.own, Set.of(), new UserMapping.User(MAPPED)));
    Vfs root = rig.homes.vfs;
    NewMode parentMode = NewMode.of(040000 | parentPermissions);
    InodeId parent =
        root.makeNode(rig.own, FileName.of("drop"), parentMode, 0, Credentials.ROOT).inode();
    List<FileName> names = IntStream.range(0, 8).mapToObj(i -> FileName.of("n" + i)).toList();
    names.forEach(name -> root.makeNode(parent, name, mode, 0, Credentials.ROOT));
    root.syncAll();

    new CrowdMember(rig.cluster, host, CrowdMember.Type.MOUNT)
        .run(
            vfs -> {
              Cluster.sleep(Duration.ofSeconds(3)); // until it gets leases
              for (FileName name : names) {
                Attributes _ = vfs.lookup(parent, name);
                removal.accept(vfs, new Footprint.Entry(parent, name));
              }
              vfs.syncAll();
            });

    assertThat(new SimulatedKernel(root, Duration.ZERO).list(parent)).isEmpty();
  }

  @Test
  void aMappedUserWritesAFileThatItMayNotRead(SimulatedNetwork network) {
    Rig rig = new Rig(network, "");
    var user = new Credentials(1000, 1000, List.of());
    Host host = new Host("mapped");
    ReachModel _ =
        rig.confinement.enrol(host, new Scope(rig.own, Set.of(), new UserMapping.User(user)));
    InodeId log =
        Homes.makeFile(
            rig.homes.vfs, rig.own, FileName.of("log"), NewMode.of(0100622), SMALL_BYTES);
    rig.homes.vfs.syncAll();

    new CrowdMember(rig.cluster, host, CrowdMember.Type.MOUNT)
        .run(
            vfs -> {
              Vfs.OpenFile file = vfs.open(log, SimulatedKernel.READ_WRITE, user);
              for (int end = SMALL_BYTES; end < FILES * SMALL_BYTES; end += SMALL_BYTES) {
                Homes.write(vfs, file, end, end + SMALL_BYTES);
                vfs.sync(file, false);
              }
              Attributes _ =
                  vfs.setAttributes(log, file, AttributeChange.ofSize(2 * SMALL_BYTES), user);
              assertThatThrownBy(() -> vfs.read(file, 0, ByteBuffer.allocate(1)))
                  .hasMessageStartingWith("EACCES");
              vfs.release(file);
            });

    Homes.requireContent(rig.homes.vfs, log, 2 * SMALL_BYTES);
    assertThat(rig.homes.vfs.getAttributes(log).size()).isEqualTo(2 * SMALL_BYTES);
  }
}
