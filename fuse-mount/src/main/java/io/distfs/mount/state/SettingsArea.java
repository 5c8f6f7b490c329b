package io.distfs.mount.state;

import static java.lang.foreign.ValueLayout.JAVA_LONG;

import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.wire.WireReader;
import io.distfs.shared.wire.WireWriter;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.VarHandle;
import org.jspecify.annotations.Nullable;

/**
 * Two copies of the {@link RecordedSettings}, and the header words that select one. One thread at a
 * time.
 *
 * @param header the selected copy (1 or 2; 0 for none), and the incarnation that wrote it
 */
record SettingsArea(MemorySegment header, MemorySegment copies) {
  private static final long COPY_BYTES = 1 << 20;
  static final long BYTES = 2 * COPY_BYTES;

  private static final long SELECTOR = 0;
  private static final long WRITER = 8;
  private static final VarHandle WORD = JAVA_LONG.varHandle();

  /** E2BIG or EINVAL if the settings do not fit. */
  static MemorySegment encode(RecordedSettings settings) {
    WireWriter out = new WireWriter();
    settings.write(out);
    if (out.size() > COPY_BYTES) {
      throw new FsException(
          Errno.E2BIG, "the settings have " + out.size() + " bytes, limit " + COPY_BYTES);
    }
    return MemorySegment.ofArray(out.toByteArray());
  }

  void write(MemorySegment encoded, long incarnation) {
    long unselected = (long) WORD.getVolatile(header, SELECTOR) == 1 ? 2 : 1;
    copy(unselected).copyFrom(encoded);
    WORD.setVolatile(header, SELECTOR, unselected); // the commit
    WORD.setVolatile(header, WRITER, incarnation);
  }

  /** Null if the daemon of this incarnation is of a version that records no settings. */
  @Nullable RecordedSettings read(long incarnation) {
    long selected = (long) WORD.getVolatile(header, SELECTOR);
    return selected == 0 || (long) WORD.getVolatile(header, WRITER) < incarnation
        ? null
        : RecordedSettings.read(new WireReader("recorded settings", copy(selected).asByteBuffer()));
  }

  private MemorySegment copy(long number) {
    return copies.asSlice((number - 1) * COPY_BYTES, COPY_BYTES);
  }
}
