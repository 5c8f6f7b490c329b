package io.distfs.shared.wire;

import static io.distfs.shared.wire.AttributesCodec.ATTRIBUTES;
import static io.distfs.shared.wire.BytesCodec.XATTR_NAME;
import static io.distfs.shared.wire.Codecs.bytes32;
import static io.distfs.shared.wire.Codecs.list16;
import static io.distfs.shared.wire.Codecs.list32;
import static io.distfs.shared.wire.Codecs.list8;
import static io.distfs.shared.wire.ErrnoCodec.ERRNO;
import static io.distfs.shared.wire.IdCodec.INODE;

import io.distfs.shared.fs.FileMap;
import io.distfs.shared.message.Answer;
import io.distfs.shared.message.Answer.Bytes;
import io.distfs.shared.message.Answer.Chain;
import io.distfs.shared.message.Answer.KeyScope;
import io.distfs.shared.message.Answer.Listing;
import io.distfs.shared.message.Answer.Listings;
import io.distfs.shared.message.Answer.Lock;
import io.distfs.shared.message.Answer.Maps;
import io.distfs.shared.message.Answer.Names;
import io.distfs.shared.message.Answer.Node;
import io.distfs.shared.message.Answer.Orphans;
import io.distfs.shared.message.Answer.Refused;
import io.distfs.shared.message.Answer.Room;
import io.distfs.shared.message.Answer.Settings;
import io.distfs.shared.message.Mutation;
import io.distfs.shared.message.Query;
import java.util.Objects;

/** Bytes of the response to a query. Stateless. */
public final class AnswerCodec {
  static final Union<Answer> ANSWER =
      Union.of("answer", Answer.class)
          .add(1, Refused.class, io -> new Refused(io.field(ERRNO, Refused::errno)))
          .add(2, Chain.class, AnswerCodec::chain)
          .add(3, Node.class, io -> new Node(io.field(ATTRIBUTES, Node::attributes)))
          .add(4, Listing.class, AnswerCodec::listing)
          .add(5, Bytes.class, AnswerCodec::bytes)
          .add(6, Names.class, AnswerCodec::names)
          .add(7, Answer.Map.class, map(false))
          .add(8, Answer.Statistics.class, UsageCodec::statistics)
          .add(9, Orphans.class, AnswerCodec::orphans)
          .add(13, Room.class, room(false))
          .add(16, Lock.class, AnswerCodec::lock)
          .add(17, Listings.class, AnswerCodec::listings)
          .add(18, Settings.class, AnswerCodec::settings)
          .addIf(19, Room.class, Room::hasSettings, room(true))
          .add(20, Answer.Savings.class, UsageCodec::savings)
          .add(30, Answer.Snapshots.class, SnapshotCodec::page)
          .add(31, Answer.IncompleteSnapshots.class, SnapshotCodec::incompletePage)
          .add(40, Answer.Changed.class, TreeCodec::changed)
          .add(60, Answer.Usage.class, UsageCodec::usage)
          .add(62, Answer.Limits.class, UsageCodec::limits)
          .add(64, Answer.Trash.class, TrashListCodec::page)
          .add(70, Maps.class, maps(false))
          .add(80, Answer.LostFiles.class, LostFilesCodec::page)
          .addIf(90, Answer.Map.class, answer -> !answer.map().tickets().isEmpty(), map(true))
          .addIf(91, Maps.class, AnswerCodec::hasTickets, maps(true))
          .add(92, KeyScope.class, io -> new KeyScope(io.field(ScopeCodec.SCOPE, KeyScope::scope)))
          .addIf(93, Chain.class, chain -> chain.map() != null, AnswerCodec::chainWithMap)
          .build();

  public static final WireCodec<Answer> MESSAGE = WireCodec.of("answer", ANSWER);

  private AnswerCodec() {}

  private static Chain chain(FieldIo<Chain> io) {
    return new Chain(
        io.field(list8("steps", Query.CHAIN_MAX, ATTRIBUTES), Chain::steps),
        io.field(ERRNO, Chain::stop),
        io.field(DirectoryEntryCodec.PAGE, Chain::page));
  }

  private static Chain chainWithMap(FieldIo<Chain> io) {
    Chain chain = chain(io);
    boolean hasTickets = io.flag("tickets", sent -> !mapOf(sent).tickets().isEmpty());
    return chain.withMap(io.field(FileMapCodec.of(hasTickets), AnswerCodec::mapOf));
  }

  private static FileMap mapOf(Chain chain) {
    return Objects.requireNonNull(chain.map());
  }

  private static Listing listing(FieldIo<Listing> io) {
    return new Listing(
        io.field(ATTRIBUTES, Listing::directory),
        io.field(INODE, Listing::parent),
        io.field(DirectoryEntryCodec.PAGE, Listing::entries),
        io.flag("end", Listing::end));
  }

  private static Listings listings(FieldIo<Listings> io) {
    var listings = list8("listings", Query.DIRECTORIES_MAX, AnswerCodec::listing);
    return new Listings(io.field(listings, Listings::listings));
  }

  private static Bytes bytes(FieldIo<Bytes> io) {
    return new Bytes(io.field(bytes32("bytes", WireLimits.ANSWER_BYTES_MAX), Bytes::bytes));
  }

  private static Names names(FieldIo<Names> io) {
    return new Names(
        io.field(list16("xattr names", WireLimits.XATTR_NAMES_MAX, XATTR_NAME), Names::names));
  }

  private static Codec<Answer.Map> map(boolean hasTickets) {
    return io -> new Answer.Map(io.field(FileMapCodec.of(hasTickets), Answer.Map::map));
  }

  private static Codec<Maps> maps(boolean hasTickets) {
    return io ->
        new Maps(io.field(list16("maps", Query.PAGE_MAX, FileMapCodec.of(hasTickets)), Maps::maps));
  }

  private static boolean hasTickets(Maps all) {
    return all.maps().stream().anyMatch(map -> !map.tickets().isEmpty());
  }

  private static Orphans orphans(FieldIo<Orphans> io) {
    return new Orphans(
        io.field(list32("orphans", Mutation.HELD_MAX, INODE), Orphans::inodes),
        io.u63("up to", Orphans::upTo));
  }

  private static Codec<Room> room(boolean hasSettings) {
    return io ->
        new Room(
            io.u63("spare bytes", Room::spareBytes),
            io.u63("new bytes", Room::newBytes),
            hasSettings);
  }

  private static Lock lock(FieldIo<Lock> io) {
    return new Lock(io.optional("lock present", LockCodec.HELD, Lock::holder));
  }

  private static Settings settings(FieldIo<Settings> io) {
    return new Settings(io.field(SettingsCodec.EFFECTIVE, Settings::settings));
  }
}
