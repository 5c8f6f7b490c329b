package io.distfs.mount.direct;

import static io.distfs.mount.direct.KernelStructs.IN_HEADER;
import static io.distfs.mount.direct.KernelStructs.OUT_HEADER;
import static io.distfs.mount.direct.KernelStructs.at;

import io.distfs.client.journal.StateRecord;
import io.distfs.client.trace.CallTrace;
import io.distfs.client.vfs.Vfs;
import io.distfs.mount.adapter.NodeIds;
import io.distfs.mount.pagecache.IoRequest;
import io.distfs.mount.pagecache.MappedIo;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.fs.ByteString;
import io.distfs.shared.fs.Credentials;
import io.distfs.shared.fs.FileName;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.key.UserMapping;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One request at a time, and the memory its answer is laid out in. One thread at a time uses it;
 * nothing is allocated for a request.
 *
 * <pre>
 *   request:  fuse_in_header | body, up to 1 MiB of data
 *   answer:   ... | fuse_out_header | body, at a page's beginning, up to 1 MiB of data
 * </pre>
 */
final class Exchange implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(Exchange.class);

  /** Room for a request of the greatest size and what stands before its data. */
  static final int REQUEST_BYTES = Negotiation.REQUEST_BYTES_MAX + 4096;

  /** Greatest body of an answer. */
  static final int BODY_BYTES_MAX = Negotiation.REQUEST_BYTES_MAX;

  /** FUSE_INVALID_UIDGID. */
  private static final int UNNAMED = -1;

  private static final long PAGE_BYTES = 4096;

  /** A page that ends with the header, and the greatest body. */
  static final long RESPONSE_BYTES = PAGE_BYTES + BODY_BYTES_MAX;

  private static final long HEADER_BYTES = OUT_HEADER.byteSize();

  private static final long LENGTH = at(IN_HEADER, "len");
  private static final long OPCODE = at(IN_HEADER, "opcode");
  private static final long UNIQUE = at(IN_HEADER, "unique");
  private static final long NODE = at(IN_HEADER, "nodeid");
  private static final long UID = at(IN_HEADER, "uid");
  private static final long GID = at(IN_HEADER, "gid");
  private static final long PID = at(IN_HEADER, "pid");
  private static final long BODY = IN_HEADER.byteSize();

  private static final long OUT_ERROR = at(OUT_HEADER, "error");
  private static final long OUT_UNIQUE = at(OUT_HEADER, "unique");

  private final Device device;
  private final NodeIds nodes;
  private final Fields request;
  private final Fields answer;
  private final Fields body;
  private final ByteBuffer requestBytes;
  private final ByteBuffer bodyBytes;

  /** {@link #callerWithGroups}, for who decides whether it is needed; no object per request. */
  private final Supplier<Credentials> groups = this::callerWithGroups;

  /** Where the beginning of each request is recorded, and the vector that reads it there. */
  private final @Nullable MemorySegment slot;

  private final MemorySegment vector;

  private Supplier<IoRequest.@Nullable Deferral> deferral = () -> null;
  private boolean answered;
  private UserMapping mapping = UserMapping.none();

  /** Memory lives as long as the arena. */
  Exchange(Device device, NodeIds nodes, Arena arena) {
    this(device, nodes, arena, Buffers.ofWorker(device, arena));
  }

  private record Buffers(
      MemorySegment head,
      MemorySegment request,
      MemorySegment response,
      @Nullable MemorySegment slot) {
    static Buffers ofWorker(Device device, Arena arena) {
      MemorySegment request = arena.allocate(REQUEST_BYTES, PAGE_BYTES);
      return new Buffers(
          request,
          request,
          arena.allocate(RESPONSE_BYTES, PAGE_BYTES),
          device.unanswered().acquireSlot());
    }
  }

  private Exchange(Device device, NodeIds nodes, Arena arena, Buffers buffers) {
    this.nodes = nodes;
    this.device = device;
    this.request = new Fields(buffers.head);
    MemorySegment pages = buffers.response;
    this.answer = new Fields(pages.asSlice(PAGE_BYTES - HEADER_BYTES));
    this.body = new Fields(pages.asSlice(PAGE_BYTES));
    this.requestBytes = buffers.request.asByteBuffer();
    this.bodyBytes = body.memory().asByteBuffer();
    this.slot = buffers.slot;
    MemorySegment rest = request.memory().asSlice(UnansweredRequests.SLOT_BYTES);
    this.vector =
        slot == null
            ? MemorySegment.NULL
            : arena.allocateFrom(
                ValueLayout.JAVA_LONG,
                slot.address(),
                slot.byteSize(),
                rest.address(),
                rest.byteSize());
  }

  @Override
  public void close() {
    if (slot != null) {
      device.unanswered().releaseSlot(slot);
    }
  }

  /** In place of {@link #receive}: the beginning of a request that a predecessor has read. */
  void load(MemorySegment head) {
    answered = false;
    request.memory().copyFrom(head);
  }

  /**
   * The request is about to leave its worker: its bytes, for any thread, until the next is
   * received.
   */
  @SuppressWarnings("restricted") // the same memory, without its confinement
  MemorySegment lend() {
    if (slot != null) {
      record();
    }
    return MemorySegment.ofAddress(request.memory().address()).reinterpret(request.intAt(LENGTH));
  }

  /** Another exchange on this device, for a copy of a lent request. Any thread may call this. */
  Exchange over(OverflowMemory.Copy copy, MemorySegment response, Arena arena) {
    return new Exchange(
        device, nodes, arena, new Buffers(copy.head(), copy.whole(), response, null));
  }

  /** Records the request for a successor, until it gets its response. */
  void record() {
    device
        .unanswered()
        .add(
            new StateRecord.Request(
                unique(), ByteString.wrap(request.bytesAt(0, UnansweredRequests.HEAD_BYTES))));
  }

  /** Waits for a request; a negative errno if none came. */
  int receive() {
    answered = false;
    int count = slot == null ? device.read(request.memory()) : device.readInTwo(vector);
    if (slot != null) {
      request.memory().copyFrom(slot);
    }
    if (count >= 0 && (count < BODY || count != request.intAt(LENGTH))) {
      LOG.error("a request of {} bytes says it has {}", count, request.intAt(LENGTH));
      return -Errno.EPROTO.number();
    }
    return count;
  }

  int opcode() {
    return request.intAt(OPCODE);
  }

  long unique() {
    return request.longAt(UNIQUE);
  }

  /** The thread that waits for the answer; 0 if it is in another pid namespace. */
  int pid() {
    return request.intAt(PID);
  }

  int uid() {
    return request.intAt(UID);
  }

  /** As {@link #node}, but 0 for a request about none. */
  long nodeNumber() {
    return node().value();
  }

  /** The inode the request is about. */
  InodeId node() {
    return nodes.inode(nodeId());
  }

  /** The kernel's ID of {@link #node}. */
  long nodeId() {
    return request.longAt(NODE);
  }

  NodeIds nodes() {
    return nodes;
  }

  /**
   * Whether the kernel says who asks. With FUSE_ALLOW_IDMAP it does so only of who makes something,
   * by the ids that the new file gets: others depend on the mount that was used.
   */
  boolean namesCaller() {
    return uid() != UNNAMED;
  }

  /**
   * User and group of the caller. One that is not named was judged by the kernel, which enforces
   * permissions itself then, and the servers have nothing to refuse him any more.
   */
  Credentials caller() {
    return mapping.apply(unmappedCaller());
  }

  private Credentials unmappedCaller() {
    return namesCaller() ? new Credentials(uid(), request.intAt(GID), List.of()) : Credentials.ROOT;
  }

  /** From now on, {@link #caller} and {@link #callerWithGroups} give who the caller acts as. */
  void mapCallers(UserMapping users) {
    mapping = users;
  }

  /** Whether capabilities count for nothing, because the mount's key cannot act as root. */
  boolean hasMapping() {
    return mapping.isMapping();
  }

  /** Whether the caller acts with other IDs than those that the kernel has judged it by. */
  boolean isRemapped() {
    return mapping instanceof UserMapping.User
        || (hasMapping() && !mapping.produces(unmappedCaller()));
  }

  /** User, group and, unless it is the superuser, supplementary groups. */
  Credentials callerWithGroups() {
    Credentials caller = caller();
    return caller.isRoot() || mapping instanceof UserMapping.User
        ? caller
        : mapping.apply(new Credentials(caller.uid(), caller.gid(), CallerGroups.of(pid())));
  }

  /** Asks for {@link #callerWithGroups} where it matters; to be used before the answer. */
  Supplier<Credentials> groups() {
    return groups;
  }

  /** Bytes behind the header. */
  int bodyBytes() {
    return (int) (request.intAt(LENGTH) - BODY);
  }

  /** What stands behind the header, as long as it came. */
  MemorySegment requestBody() {
    return request.memory().asSlice(BODY, bodyBytes());
  }

  int intAt(long offset) {
    return request.intAt(BODY + offset);
  }

  long longAt(long offset) {
    return request.longAt(BODY + offset);
  }

  /** The data behind a structure of that size, to be used before the next request. */
  ByteBuffer dataAt(long offset, int bytes) {
    int begin = (int) (BODY + offset);
    if (bytes < 0 || bytes > bodyBytes() - offset) {
      throw new FsException(
          Errno.EINVAL, "request with " + bytes + " bytes of data in " + bodyBytes());
    }
    requestBytes.limit(begin + bytes).position(begin);
    return requestBytes;
  }

  /** The bytes of a string that begins there, without its NUL. */
  byte[] stringAt(long offset) {
    long begin = BODY + offset;
    long end = begin;
    long limit = request.intAt(LENGTH);
    while (end < limit && request.byteAt(end) != 0) {
      end++;
    }
    return request.bytesAt(begin, (int) (end - begin));
  }

  /** A file name that begins there. ENAMETOOLONG, EINVAL. */
  FileName nameAt(long offset) {
    return FileName.of(stringAt(offset));
  }

  /** Bytes from there on, copied. */
  ByteString bytesAt(long offset, int bytes) {
    byte[] copy = new byte[bytes];
    dataAt(offset, bytes).get(copy);
    return ByteString.wrap(copy);
  }

  /** Where the body of the answer is laid out. */
  Fields body() {
    return body;
  }

  /** Room for data of the answer: so many bytes from the body's beginning. */
  ByteBuffer bodyRoom(int bytes) {
    bodyBytes.limit(Math.min(bytes, BODY_BYTES_MAX)).position(0);
    return bodyBytes;
  }

  /** Answers with what lies in the body; false if the kernel does not want it any more. */
  boolean reply(long bytes) {
    return send(0, bytes);
  }

  /** This read or write, in a form that stays valid after the next request is received. */
  MappedIo.Request detach(Vfs.OpenFile file, long offset) {
    if (slot != null) {
      record();
    }
    return new MappedIo.Request(
        unique(), pid(), file, offset, new DetachedResponse(new ShortReplies(device), unique()));
  }

  /** Names the worker's way to go on without this exchange. */
  void deferWith(Supplier<IoRequest.@Nullable Deferral> worker) {
    deferral = worker;
  }

  /** Keeps this exchange for its request; null if the calling thread has to respond. */
  IoRequest.@Nullable Deferral defer() {
    return deferral.get();
  }

  boolean ok() {
    return send(0, 0);
  }

  void error(Errno errno) {
    CallTrace.failed(errno);
    boolean _ = send(-errno.number(), 0);
  }

  /** What failed after its answer was sent has nobody left to tell. */
  void errorUnlessAnswered(Errno errno) {
    if (!answered) {
      error(errno);
    }
  }

  /**
   * The kernel may not take the answer: ENOENT says that the caller was killed and answered
   * already, anything else that the mount is going away. Neither leaves anything to be done here.
   */
  private boolean send(int error, long bytes) {
    long length = HEADER_BYTES + bytes;
    answer.putInt(0, (int) length);
    answer.putInt(OUT_ERROR, error);
    answer.putLong(OUT_UNIQUE, unique());
    int refused = device.write(answer.memory(), length);
    answered = true;
    device.unanswered().responded(unique());
    if (refused != 0) {
      LOG.debug("the kernel did not take an answer: {}", Errno.of(refused));
    }
    return refused == 0;
  }
}
