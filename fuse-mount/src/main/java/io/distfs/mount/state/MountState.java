package io.distfs.mount.state;

import static java.lang.foreign.ValueLayout.JAVA_LONG;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.error.Reasons;
import io.distfs.shared.libc.FileDescriptors;
import io.distfs.shared.libc.LibC;
import io.distfs.shared.proc.ProcessFiles;
import io.distfs.shared.wire.WireReader;
import io.distfs.shared.wire.WireWriter;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.VarHandle;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * The sparse memfd that passes from daemon to daemon with the FUSE device. Only its owner writes
 * it, reads the device and speaks for the session. One thread at a time changes the header.
 *
 * <pre>
 *        0  format | owner | incarnation | ended | the last dead owner | the times of the last deaths
 *      128  which copy of the settings is valid, and for which incarnation
 *      160  which incarnation has kept the replay records
 *      256  the mount's identity
 *   32 KiB  the beginning of each worker's last request
 *   64 KiB  records
 *    1 GiB  two copies of the settings, beyond what older versions map
 *    2 GiB  replay records
 *    4 GiB  the chunks of the write buffer
 * </pre>
 */
public final class MountState {
  /** So many deaths within {@link #DEATH_WINDOW} end the mount. */
  public static final int DEATHS_MAX = 5;

  /** "DFSMNT", and the version. A release must read the format of the one before. */
  private static final long FORMAT = 0x0001_544E_4D53_4644L;

  private static final long OWNER = 8;
  private static final long INCARNATION = 16;
  private static final long ENDED = 24;
  private static final long LAST_DEAD = 32;
  private static final long DEATHS = 40;
  private static final long SETTINGS = 128;
  private static final long REPLAY_KEPT = 160;
  private static final long IDENTITY = 256;
  private static final long REQUESTS = 32 << 10;
  private static final long RECORDS = 64 << 10;
  private static final long BYTES = 1 << 30;

  /** The property lets a test kill the daemon again and again. */
  private static final Duration DEATH_WINDOW =
      Duration.ofSeconds(Long.getLong("distfs.deathWindowSeconds", 60));

  private static final VarHandle WORD = JAVA_LONG.varHandle();

  private final int descriptor;
  private final MemorySegment memory;
  private final MountJournal records;
  private final ProcessIdentity self = ProcessIdentity.own();
  private final SettingsArea settings;

  /** Keeps a write of the settings from overlapping a change of the owner. */
  private final ReentrantLock lock = new ReentrantLock();

  @GuardedBy("lock")
  private @Nullable MemorySegment ownSettings;

  private MountState(int descriptor) {
    this.descriptor = descriptor;
    if (fileBytes() < BYTES) {
      throw new FsException(Errno.EBADMSG, "the mount state has only " + fileBytes() + " bytes");
    }
    memory = map(0, BYTES + SettingsArea.BYTES);
    records =
        new MountJournal(
            this::map,
            memory.asSlice(INCARNATION),
            memory.asSlice(REPLAY_KEPT),
            memory.asSlice(RECORDS, BYTES - RECORDS));
    settings = new SettingsArea(memory.asSlice(SETTINGS), memory.asSlice(BYTES));
  }

  private long fileBytes() {
    try (FileChannel file = channel()) {
      return file.size();
    } catch (IOException e) {
      throw notMapped(e);
    }
  }

  private FileChannel channel() throws IOException {
    return FileChannel.open(
        ProcessFiles.SELF.descriptor(descriptor),
        StandardOpenOption.READ,
        StandardOpenOption.WRITE);
  }

  /** Extends the file if it is shorter. */
  MemorySegment map(long offset, long bytes) {
    try (FileChannel file = channel()) {
      return file.map(FileChannel.MapMode.READ_WRITE, offset, bytes, Arena.ofAuto());
    } catch (IOException e) {
      throw notMapped(e);
    }
  }

  private static FsException notMapped(IOException e) {
    return new FsException(Errno.EIO, "the mount state cannot be mapped: " + Reasons.of(e), e);
  }

  /** An empty state that this process owns. */
  public static MountState create() {
    int descriptor = FileDescriptors.createAnonymous("distfs-mount-state");
    try {
      LibC.FTRUNCATE.call(descriptor, BYTES);
      MountState state = new MountState(descriptor);
      state.memory.set(JAVA_LONG, OWNER, state.self.word());
      state.records.begin(0, 0);
      return state;
    } catch (FsException e) {
      FileDescriptors.close(descriptor);
      throw e;
    }
  }

  /** Maps another daemon's state. EBADMSG if its format is unknown. */
  public static MountState open(int descriptor) {
    MountState state = new MountState(descriptor);
    long format = state.memory.get(JAVA_LONG, 0);
    if (format != FORMAT) {
      throw new FsException(
          Errno.EBADMSG,
          "the mount state has format %016x, and this version reads %016x; unmount, and mount again"
              .formatted(format, FORMAT));
    }
    return state;
  }

  public int descriptor() {
    return descriptor;
  }

  public MountJournal records() {
    return records;
  }

  /** Memory for the requests in flight. */
  public MemorySegment requests() {
    return memory.asSlice(REQUESTS, RECORDS - REQUESTS);
  }

  /** Completes a new state. */
  public void identify(MountIdentity identity) {
    WireWriter out = new WireWriter();
    identity.write(out);
    identityBytes().put(out.toBuffer());
    WORD.setVolatile(memory, 0L, FORMAT);
  }

  public MountIdentity identity() {
    return MountIdentity.read(new WireReader("mount state", identityBytes()));
  }

  private ByteBuffer identityBytes() {
    return memory.asSlice(IDENTITY, REQUESTS - IDENTITY).asByteBuffer();
  }

  /** What the last daemon ran with; null if it has not recorded that. */
  public @Nullable RecordedSettings settings() {
    return settings.read(memory.get(JAVA_LONG, INCARNATION));
  }

  /** Records this process's settings: now if it is the owner, otherwise when it becomes that. */
  public void recordSettings(RecordedSettings current) {
    lock.lock();
    try {
      ownSettings = SettingsArea.encode(current);
      writeSettings(memory.get(JAVA_LONG, INCARNATION));
    } finally {
      lock.unlock();
    }
  }

  @GuardedBy("lock")
  private void writeSettings(long incarnation) {
    if (ownSettings != null && owner().equals(self)) {
      settings.write(ownSettings, incarnation);
    }
  }

  public ProcessIdentity owner() {
    return new ProcessIdentity((long) WORD.getVolatile(memory, OWNER));
  }

  /**
   * Takes the place of an owner that is dead or has left; false if it lives, or another was faster.
   */
  public boolean seize(ProcessIdentity owner) {
    return !owner.isAlive() && WORD.compareAndSet(memory, OWNER, owner.word(), self.word());
  }

  /**
   * The commit of a take-over. False, with nothing done, if a record has changed since that count.
   */
  public boolean handTo(ProcessIdentity successor, long expectedChanges) {
    lock.lock();
    try {
      return records.endWriting(expectedChanges)
          && WORD.compareAndSet(memory, OWNER, self.word(), successor.word());
    } finally {
      lock.unlock();
    }
  }

  /** The incarnation of whichever daemon comes next. */
  public long nextIncarnation() {
    return memory.get(JAVA_LONG, INCARNATION) + 1;
  }

  /** This process has become the owner, and writes from now on. */
  public void begin(long incarnation) {
    lock.lock();
    try {
      // First, or a crash in between would find them outdated.
      writeSettings(incarnation);
      records.begin(incarnation, fileBytes());
      WORD.setVolatile(memory, INCARNATION, incarnation);
    } finally {
      lock.unlock();
    }
  }

  /** Counts an owner's death, once however many successors try; false if it is one too many. */
  public boolean admitsDeath(ProcessIdentity owner, long nowNanos) {
    long oldest = (long) WORD.getVolatile(memory, DEATHS);
    // A refused death is not recorded, so that a second successor comes to the same result.
    if (oldest != 0 && nowNanos - oldest <= DEATH_WINDOW.toNanos()) {
      return (long) WORD.getVolatile(memory, LAST_DEAD) == owner.word();
    }
    if ((long) WORD.getAndSet(memory, LAST_DEAD, owner.word()) != owner.word()) {
      MemorySegment earlier = memory.asSlice(DEATHS, (DEATHS_MAX - 1L) * Long.BYTES);
      earlier
          .copyFrom(earlier.asSlice(Long.BYTES))
          .setAtIndex(JAVA_LONG, DEATHS_MAX - 2L, nowNanos);
    }
    return true;
  }

  /** The mount is ending: no daemon may serve it again. Returns how many owners have said so. */
  @CanIgnoreReturnValue
  public long end() {
    return (long) WORD.getAndAdd(memory, ENDED, 1L) + 1;
  }

  public boolean hasEnded() {
    return (long) WORD.getVolatile(memory, ENDED) != 0;
  }
}
