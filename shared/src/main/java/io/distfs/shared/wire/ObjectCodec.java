package io.distfs.shared.wire;

import static io.distfs.shared.wire.Codecs.byName;
import static io.distfs.shared.wire.Codecs.map16;
import static io.distfs.shared.wire.StoreCodec.STORE_ID;

import io.distfs.shared.store.ClusterKey;
import io.distfs.shared.store.ObjectRequest;
import io.distfs.shared.store.ObjectRequest.Addressed;
import io.distfs.shared.store.ObjectRequest.Delete;
import io.distfs.shared.store.ObjectRequest.Finding;
import io.distfs.shared.store.ObjectRequest.ListClusters;
import io.distfs.shared.store.ObjectRequest.ListObjects;
import io.distfs.shared.store.ObjectRequest.Page;
import io.distfs.shared.store.ObjectRequest.Read;
import io.distfs.shared.store.ObjectRequest.Write;

/** Bytes of {@code BACKUP_OBJECT}. Stateless. */
public final class ObjectCodec {
  public static final WireCodec<Addressed> REQUEST =
      WireCodec.of("request for an object", ObjectCodec::addressed);

  /** The header of the response to a read. */
  public static final WireCodec<Finding> FINDING = WireCodec.of("finding", byName(Finding.class));

  /** The response to a listing. */
  public static final WireCodec<Page> PAGE = WireCodec.of("page of objects", ObjectCodec::page);

  private static final int NAMES_MAX = 65_535;

  private static final Union<ObjectRequest> REQUESTS =
      Union.of("request for an object", ObjectRequest.class)
          .add(1, Write.class, io -> new Write(io.text("name", Write::name)))
          .add(2, Read.class, ObjectCodec::read)
          .add(3, ListObjects.class, ObjectCodec::listObjects)
          .add(4, ListClusters.class, _ -> new ListClusters())
          .add(5, Delete.class, io -> new Delete(io.text("name", Delete::name)))
          .build();

  private ObjectCodec() {}

  private static Addressed addressed(FieldIo<Addressed> io) {
    return new Addressed(
        io.field(STORE_ID, Addressed::store),
        io.i64(Addressed::index),
        io.field(REQUESTS, Addressed::request));
  }

  private static Read read(FieldIo<Read> io) {
    String name = io.text("name", Read::name);
    ClusterKey key = io.optional("key", StoreCodec.CLUSTER_KEY, Read::key);
    int bytes = io.u31("length", ObjectRequest.BYTES_MAX, Read::objectBytes);
    int from = io.u31("from", bytes, Read::from);
    int to = io.u31("to", bytes, Read::to);
    if (bytes > 0 && to <= from) {
      io.rejectIfReading("want a range that is not empty");
    }
    return new Read(name, key, bytes, from, to);
  }

  private static ListObjects listObjects(FieldIo<ListObjects> io) {
    return new ListObjects(
        io.text("name", ListObjects::start), io.text("token", ListObjects::token));
  }

  private static Page page(FieldIo<Page> io) {
    return new Page(
        io.field(map16("names", NAMES_MAX, Codecs.text("name"), Codecs.I64), Page::sizes),
        io.text("token", Page::next));
  }
}
