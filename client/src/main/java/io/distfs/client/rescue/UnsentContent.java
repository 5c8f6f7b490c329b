package io.distfs.client.rescue;

import io.distfs.client.block.BlockBuffers;
import io.distfs.client.content.Ranges;
import io.distfs.shared.fs.ByteRange;
import io.distfs.shared.transport.Payload;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The undelivered writes to one file, oldest first. Owns their memory. Not thread-safe. */
final class UnsentContent implements AutoCloseable {
  private final List<Write> writes = new ArrayList<>();
  private final List<Payload> memory = new ArrayList<>();
  private final Ranges ranges = new Ranges();
  private final Set<SavedContent.@Nullable Base> bases = new HashSet<>();
  private long size;

  private record Write(long offset, ByteBuffer data) {}

  /** Takes over data that lies at these places, in order. */
  void add(List<ByteRange> places, Payload data) {
    memory.add(data);
    ByteBuffer[] views = data.views();
    int at = 0;
    for (ByteRange place : places) {
      long offset = place.offset();
      for (ByteBuffer part : BlockBuffers.slice(views, at, (int) place.length())) {
        writes.add(new Write(offset, part.slice()));
        offset += part.remaining();
      }
      ranges.add(place.offset(), offset);
      at += (int) place.length();
    }
  }

  /** Applies a truncation to the writes so far. */
  void truncate(long end) {
    writes.removeIf(write -> write.offset >= end);
    writes.forEach(
        write -> write.data.limit((int) Math.min(write.data.limit(), end - write.offset)));
    ranges.remove(end, Long.MAX_VALUE);
    size = end;
  }

  /** The file was at least this long, as its writer saw it. */
  void extendTo(long end) {
    size = Math.max(size, end);
  }

  /** Notes what a write belongs on top of; null if that is unknown. */
  void basedOn(SavedContent.@Nullable Base base) {
    bases.add(base);
  }

  /** What all writes belong on top of, or null. */
  SavedContent.@Nullable Base base() {
    return bases.size() == 1 ? bases.iterator().next() : null;
  }

  long size() {
    return size;
  }

  List<Ranges.Range> ranges() {
    return ranges.within(0, Long.MAX_VALUE);
  }

  /** Overwritten bytes count once. */
  long bytes() {
    return ranges().stream().mapToLong(Ranges.Range::bytes).sum();
  }

  /** Whether these bytes are the whole file. */
  boolean isComplete() {
    return bytes() == size;
  }

  /** Writes each byte at its offset in the file. */
  void writeTo(FileChannel target) throws IOException {
    for (Write write : writes) {
      ByteBuffer data = write.data.duplicate();
      while (data.hasRemaining()) {
        int _ = target.write(data, write.offset + data.position());
      }
    }
  }

  @Override
  public void close() {
    memory.forEach(Payload::close);
  }
}
