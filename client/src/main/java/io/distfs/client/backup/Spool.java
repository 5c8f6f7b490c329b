package io.distfs.client.backup;

import io.distfs.shared.wire.Decoding;
import io.distfs.shared.wire.WireReader;
import io.distfs.shared.wire.WireWriter;
import java.nio.ByteBuffer;
import java.util.Iterator;
import java.util.function.BiConsumer;
import java.util.function.Function;

/** An append-only list in a {@link ScratchFile}. Not thread-safe. */
final class Spool<T> implements Iterable<T>, AutoCloseable {
  private final ScratchFile file = new ScratchFile();
  private final BiConsumer<WireWriter, T> writer;
  private final Function<WireReader, T> reader;
  private long end;

  Spool(BiConsumer<WireWriter, T> writer, Function<WireReader, T> reader) {
    this.writer = writer;
    this.reader = reader;
  }

  static <T extends Item> Spool<T> of(Class<T> type) {
    return new Spool<T>(ItemCodec::write, in -> type.cast(ItemCodec.read(in)));
  }

  /** The position of the next element to be added. */
  long end() {
    return end;
  }

  void add(T element) {
    ByteBuffer bytes = Decoding.encode(element, writer);
    ByteBuffer framed =
        ByteBuffer.allocate(Integer.BYTES + bytes.remaining())
            .putInt(bytes.remaining())
            .put(bytes)
            .flip();
    file.write(end, framed);
    end += framed.limit();
  }

  @Override
  public Iterator<T> iterator() {
    return from(0);
  }

  /** Also reaches what is added meanwhile. */
  Iterator<T> from(long position) {
    return new Iterator<>() {
      private long at = position;

      @Override
      public boolean hasNext() {
        return at < end;
      }

      @Override
      public T next() {
        ByteBuffer bytes = file.read(at + Integer.BYTES, file.read(at, Integer.BYTES).getInt());
        at += Integer.BYTES + bytes.remaining();
        return Decoding.decode("temporary file", bytes, reader);
      }
    };
  }

  @Override
  public void close() {
    file.close();
  }
}
