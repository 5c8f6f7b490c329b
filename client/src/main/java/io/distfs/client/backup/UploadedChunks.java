package io.distfs.client.backup;

import io.distfs.shared.fs.ByteString;
import io.distfs.shared.store.ObjectLayout;
import io.distfs.shared.wire.WireReader;
import io.distfs.shared.wire.WireWriter;
import java.util.function.Function;

/** The chunks that one backup has stored, so that it uploads no content twice. Not thread-safe. */
final class UploadedChunks implements AutoCloseable {
  /** Below this, the extra request of a restore would cost more than the upload. */
  private static final int SHARED_BYTES_MIN = ObjectLayout.FRAME_BYTES;

  private final DiskMap positions = new DiskMap();
  private final Spool<Upload> uploads = new Spool<>(Upload::write, Upload::read);

  private record Upload(ByteString sha256, Item.Range range) {
    static void write(WireWriter out, Upload upload) {
      ItemCodec.writeBytes(out, upload.sha256);
      ItemCodec.writeObject(out, upload.range.object());
      out.i32(upload.range.from());
      out.i32(upload.range.to());
    }

    static Upload read(WireReader in) {
      return new Upload(
          ItemCodec.readBytes(in), new Item.Range(ItemCodec.readObject(in), 0, in.i32(), in.i32()));
    }
  }

  /** Where the data is, after storing it if it is new. The range lacks its object's length. */
  Item.Range store(SourceFiles.Data data, Function<byte[], Item.Range> storing) {
    if (data.bytes().length() < SHARED_BYTES_MIN) {
      return storing.apply(data.bytes().toByteArray());
    }
    DiskMap.Key key = DiskMap.Key.ofHash(data.sha256());
    long position = positions.get(key);
    Upload known = position == DiskMap.ABSENT ? null : uploads.from(position).next();
    if (known != null && known.sha256.equals(data.sha256())) {
      return known.range;
    }
    Item.Range range = storing.apply(data.bytes().toByteArray());
    positions.put(key, uploads.end());
    uploads.add(new Upload(data.sha256(), range));
    return range;
  }

  @Override
  public void close() {
    positions.close();
    uploads.close();
  }
}
