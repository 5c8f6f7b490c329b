package io.distfs.server.access;

import io.distfs.rules.row.MetaStore;
import io.distfs.rules.row.ScopeState;
import io.distfs.server.metadata.MetadataState;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.fs.BlockInfo;
import io.distfs.shared.fs.ByteString;
import io.distfs.shared.fs.Extent;
import io.distfs.shared.fs.FileMap;
import io.distfs.shared.fs.Location;
import io.distfs.shared.fs.Segment;
import io.distfs.shared.fs.Stripe;
import io.distfs.shared.id.BlockId;
import io.distfs.shared.key.ScopedKey;
import io.distfs.shared.message.Answer;
import io.distfs.shared.message.Outcome;
import io.distfs.shared.message.Result;
import io.distfs.shared.wire.Decoding;
import io.distfs.shared.wire.WireWriter;
import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;
import org.jspecify.annotations.Nullable;

/**
 * Issues and verifies {@link Ticket}s. The signature is 16 bytes of HMAC-SHA256 over the cluster's
 * ID, the key's number and the ticket, with the secret in the replicated state. A server that knows
 * a scoped key has applied its token, and so has that secret. Thread-safe.
 */
public final class Tickets {
  private static final String ALGORITHM = "HmacSHA256";
  private static final int SIGNATURE_BYTES = 16;
  private static final int USUAL_BYTES = 64;

  private final MetadataState state;

  /** Keyed and never used itself: its clones are. */
  private volatile @Nullable Mac prototype;

  public Tickets(MetadataState state) {
    this.state = state;
  }

  /** The same response, with a ticket for each extent of its file maps. */
  Answer attach(ScopedKey key, Answer answer) {
    return switch (answer) {
      case Answer.Map(FileMap map) -> new Answer.Map(attach(key, map));
      case Answer.Maps(List<FileMap> maps) ->
          new Answer.Maps(maps.stream().map(map -> attach(key, map)).toList());
      case Answer.Chain chain when chain.map() != null -> chain.withMap(attach(key, chain.map()));
      default -> answer;
    };
  }

  private FileMap attach(ScopedKey key, FileMap map) {
    if (map.blocks().isEmpty()) {
      return map;
    }
    Map<BlockId, BlockInfo> stored = new HashMap<>();
    map.blocks().forEach(block -> stored.put(block.block(), block));
    Set<BlockId> covered = new HashSet<>();
    List<ByteString> tickets = new ArrayList<>();
    Mac mac = newMac();
    for (Segment segment : map.segments()) {
      if (segment instanceof Extent extent) {
        Ticket ticket = Ticket.of(extent, Objects.requireNonNull(stored.get(extent.block())));
        tickets.add(sign(mac, key, ticket));
        if (ticket instanceof Ticket.Whole) {
          covered.add(extent.block());
        }
      }
    }
    List<BlockInfo> shown =
        map.blocks().stream()
            .map(block -> covered.contains(block.block()) ? block : withoutChecksums(block))
            .toList();
    return new FileMap(map.attributes(), map.segments(), shown, map.end(), tickets);
  }

  /** A CRC gives away up to four unknown bytes to a client that knows the rest of the block. */
  private static BlockInfo withoutChecksums(BlockInfo block) {
    Location location = block.location();
    if (location instanceof Location.Coded(Stripe stripe)) {
      List<Stripe.Member> members =
          stripe.members().stream()
              .map(one -> new Stripe.Member(one.server(), 0, one.isBad()))
              .toList();
      location =
          new Location.Coded(
              new Stripe(
                  stripe.parent(), stripe.first(), stripe.code(), stripe.shardBytes(), members));
    }
    return new BlockInfo(
        block.block(),
        block.length(),
        0,
        block.servers(),
        block.replicasWanted(),
        block.encoding(),
        location);
  }

  /** The outcome of {@link Mutation.GrantBlocks}, with a ticket to read back what is written. */
  Outcome attach(ScopedKey key, Outcome outcome) {
    if (!(outcome.result() instanceof Result.Granted grant)) {
      return outcome;
    }
    Ticket ticket = new Ticket.Whole(new BlockId(grant.first()), grant.first(), grant.count());
    return Outcome.of(
        new Result.Granted(grant.first(), grant.count(), sign(newMac(), key, ticket)));
  }

  /** Null unless this cluster has issued these bytes to this key. */
  @Nullable Ticket verify(ScopedKey key, ByteString signed) {
    int end = signed.length() - SIGNATURE_BYTES;
    if (end < 1) {
      return null;
    }
    ByteString body = signed.slice(0, end);
    byte[] wanted = signature(newMac(), key, body.asBuffer());
    return MessageDigest.isEqual(wanted, signed.slice(end, signed.length()).toByteArray())
        ? Decoding.decode("ticket", body.asBuffer(), Ticket::read)
        : null;
  }

  private ByteString sign(Mac mac, ScopedKey key, Ticket ticket) {
    WireWriter out = new WireWriter(USUAL_BYTES);
    ticket.write(out);
    out.raw(ByteBuffer.wrap(signature(mac, key, out.toBuffer())));
    return ByteString.wrap(out.toByteArray());
  }

  private byte[] signature(Mac mac, ScopedKey key, ByteBuffer ticket) {
    WireWriter holder = new WireWriter(USUAL_BYTES);
    holder.uuid(state.clusterMap().cluster().value());
    holder.i32(key.number());
    mac.update(holder.toBuffer());
    mac.update(ticket);
    return Arrays.copyOf(mac.doFinal(), SIGNATURE_BYTES);
  }

  private Mac newMac() {
    try {
      Mac keyed = prototype;
      if (keyed == null) {
        keyed = Mac.getInstance(ALGORITHM);
        keyed.init(new SecretKeySpec(secret(), ALGORITHM));
        prototype = keyed;
      }
      return (Mac) keyed.clone();
    } catch (GeneralSecurityException | CloneNotSupportedException e) {
      throw new IllegalStateException("the JDK has " + ALGORITHM, e);
    }
  }

  private byte[] secret() {
    try (MetaStore.Snapshot snapshot = state.snapshot()) {
      ScopeState scopes = ScopeState.read(snapshot);
      if (scopes == null) {
        throw new FsException(
            Errno.EAGAIN, "this server has not caught up with its keys; try again");
      }
      return scopes.ticketSecret().toByteArray();
    }
  }
}
