package io.distfs.shared.wire;

import io.distfs.shared.fs.ByteString;
import io.distfs.shared.fs.Location;
import io.distfs.shared.fs.ObjectId;
import io.distfs.shared.fs.StorageClass;
import io.distfs.shared.id.ClusterId;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.message.Mutation;
import io.distfs.shared.message.StoreChange;
import io.distfs.shared.setting.SettingsOwner;
import io.distfs.shared.store.ClusterKey;
import io.distfs.shared.store.Store;
import io.distfs.shared.store.StoreAccess;
import io.distfs.shared.store.StoreCredentials;
import io.distfs.shared.store.StoreOptions;
import io.distfs.shared.store.StoreRequest;
import io.distfs.shared.store.StoreStatus;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;

/** Bytes of the messages about object stores. Decoders throw FsException EBADMSG. Stateless. */
public final class StoreCodec {
  private static final int PEM_BYTES_MAX = 64 << 10;

  // Changes continue the numbers of MoveCodec. A request has that of the change that it leads to.
  private static final int PUT = 3;
  private static final int REMOVE = 4;
  private static final int ADOPT = 5;
  private static final int SCRUB = 6;
  private static final int DEQUEUE = 7;
  private static final int MARK = 8;
  private static final int UPDATE = 9;
  private static final int SHOW_KEY = 10;
  private static final int RESUME = 14; // after those of BackupCodec
  private static final int PUT_EXTENDED = 15;
  private static final int UPDATE_EXTENDED = 16;
  private static final int SCHEDULE = 17;
  private static final int RELINK = 19;

  private StoreCodec() {}

  /** The request {@code STORE_ADMIN}. */
  public static ByteBuffer encodeRequest(StoreRequest.Numbered numbered) {
    WireWriter writer = new WireWriter();
    writer.i64(numbered.id());
    switch (numbered.request()) {
      case StoreRequest.Add(Store store) -> write(writer, store);
      case StoreRequest.Remove(var store) -> write(writer, REMOVE, store);
      case StoreRequest.Adopt(var store) -> write(writer, ADOPT, store);
      case StoreRequest.Resume(var store) -> write(writer, RESUME, store);
      case StoreRequest.ShowKey _ -> writer.u8(SHOW_KEY);
      case StoreRequest.Scrub scrub -> {
        write(writer, SCRUB, scrub.store());
        writer.flag(scrub.reads());
      }
      case StoreRequest.Update update -> write(writer, update);
      case StoreRequest.Schedule schedule -> {
        writer.u8(SCHEDULE);
        SettingsCodec.write(
            writer,
            new Mutation.ChangeSettings(SettingsOwner.of(schedule.directory()), schedule.values()));
      }
    }
    return writer.toBuffer();
  }

  /** Reverses {@link #encodeRequest}. */
  public static StoreRequest.Numbered decodeRequest(ByteBuffer bytes) {
    return Decoding.decode(
        "request about a store",
        bytes,
        reader -> new StoreRequest.Numbered(reader.i64(), readRequest(reader)));
  }

  private static StoreRequest readRequest(WireReader reader) {
    int tag = reader.u8();
    return switch (tag) {
      case PUT, PUT_EXTENDED -> new StoreRequest.Add(readStore(reader, tag == PUT_EXTENDED));
      case REMOVE -> new StoreRequest.Remove(readId(reader));
      case ADOPT -> new StoreRequest.Adopt(readId(reader));
      case RESUME -> new StoreRequest.Resume(readId(reader));
      case SHOW_KEY -> new StoreRequest.ShowKey();
      case SCRUB -> new StoreRequest.Scrub(readId(reader), reader.flag("reads"));
      case UPDATE, UPDATE_EXTENDED -> readUpdate(reader, tag == UPDATE_EXTENDED);
      case SCHEDULE -> {
        Mutation.ChangeSettings change = SettingsCodec.readChange(reader);
        if (change.owner().kind() != SettingsOwner.Kind.DIRECTORY) {
          throw reader.invalid("want a directory", null);
        }
        yield new StoreRequest.Schedule(new InodeId(change.owner().id()), change.values());
      }
      default -> throw reader.unknown("request about a store", tag);
    };
  }

  static void write(WireWriter writer, StoreChange change) {
    switch (change) {
      case StoreChange.Put put -> {
        write(writer, put.store());
        writer.raw(put.key().bytes().asBuffer());
      }
      case StoreChange.Remove(var store) -> write(writer, REMOVE, store);
      case StoreChange.Adopt(var store) -> write(writer, ADOPT, store);
      case StoreChange.Scrubbed(var store) -> write(writer, SCRUB, store);
      case StoreChange.Mark(Location.Stored found) -> write(writer, MARK, found);
      case StoreChange.KeyShown _ -> writer.u8(SHOW_KEY);
      case StoreChange.OfBackups ofBackups -> BackupCodec.write(writer, ofBackups);
      case StoreChange.ScheduleBackups schedule -> {
        writer.u8(SCHEDULE);
        SettingsCodec.write(writer, schedule.change());
      }
      case StoreChange.Relink relink -> {
        write(writer, RELINK, relink.found());
        writer.u63("version", relink.version());
      }
      case StoreChange.Dequeue done -> {
        write(writer, DEQUEUE, done.store());
        writer.count16("tickets", done.tickets().size(), StoreChange.Dequeue.TICKETS_MAX);
        done.tickets().forEach(writer::i64);
      }
    }
  }

  static void write(WireWriter writer, int tag, Location.Stored stored) {
    write(writer, tag, stored.store());
    writer.uuid(stored.object().cluster().value());
    IdCodec.write(writer, stored.object().block());
    writer.u63("ticket", stored.object().ticket());
    writer.i64(stored.object().salt());
    writer.flag(stored.isBad());
  }

  static void write(WireWriter writer, StoreStatus status) {
    writer.text("name", status.name());
    writer.text("endpoint", status.endpoint());
    writer.text("bucket", status.bucket());
    writer.text("prefix", status.prefix());
    writer.text("state", status.state().name());
    MaintenanceCodec.writeLine(writer, status.detail());
  }

  static void write(WireWriter writer, int tag, StorageClass.InStore store) {
    writer.u8(tag);
    writer.i64(store.number());
  }

  private static void write(WireWriter writer, Store store) {
    StoreAccess access = store.access();
    write(writer, access.isExtended() ? PUT_EXTENDED : PUT, store.id());
    writer.text("endpoint", access.endpoint());
    writer.text("region", access.region());
    writer.text("bucket", access.bucket());
    writer.flag(access.virtualHost());
    writePem(writer, access.caPem());
    write(writer, access.credentials(), access.isExtended());
    if (access.isExtended()) {
      StoreOptionsCodec.write(writer, access.options());
    }
    writer.text("prefix", store.prefix());
  }

  private static void write(WireWriter writer, StoreRequest.Update update) {
    StoreCredentials credentials = update.credentials();
    boolean isExtended =
        !update.options().equals(StoreOptions.Change.NONE)
            || (credentials != null && credentials.isTemporary());
    write(writer, isExtended ? UPDATE_EXTENDED : UPDATE, update.store());
    writer.text("endpoint", update.endpoint());
    writePem(writer, update.caPem());
    writer.flag(credentials != null);
    if (credentials != null) {
      write(writer, credentials, isExtended);
    }
    if (isExtended) {
      StoreOptionsCodec.write(writer, update.options());
    }
  }

  private static void write(WireWriter writer, StoreCredentials credentials, boolean isExtended) {
    writer.text("access key", credentials.accessKey());
    writer.text("secret key", credentials.secretKey());
    if (isExtended) {
      StoreOptionsCodec.writeToken(writer, credentials.sessionToken());
    }
  }

  private static void writePem(WireWriter writer, String pem) {
    BytesCodec.write(
        writer,
        "certificates",
        ByteString.wrap(pem.getBytes(StandardCharsets.ISO_8859_1)),
        PEM_BYTES_MAX);
  }

  static StoreChange readChange(int tag, WireReader reader) {
    return switch (tag) {
      case PUT, PUT_EXTENDED ->
          new StoreChange.Put(readStore(reader, tag == PUT_EXTENDED), readKey(reader));
      case REMOVE -> new StoreChange.Remove(readId(reader));
      case ADOPT -> new StoreChange.Adopt(readId(reader));
      case SCRUB -> new StoreChange.Scrubbed(readId(reader));
      case MARK -> new StoreChange.Mark(readStored(reader));
      case DEQUEUE ->
          new StoreChange.Dequeue(
              readId(reader),
              Decoding.readAll(
                  reader,
                  reader.count16("tickets", StoreChange.Dequeue.TICKETS_MAX, Long.BYTES),
                  WireReader::i64));
      case SHOW_KEY -> new StoreChange.KeyShown();
      case SCHEDULE -> new StoreChange.ScheduleBackups(SettingsCodec.readChange(reader));
      case RELINK -> new StoreChange.Relink(readStored(reader), reader.u63("version"));
      default -> BackupCodec.readChange(tag, reader);
    };
  }

  static Location.Stored readStored(WireReader reader) {
    return new Location.Stored(
        readId(reader),
        new ObjectId(
            new ClusterId(reader.uuid()),
            IdCodec.readBlock(reader),
            reader.u63("ticket"),
            reader.i64()),
        reader.flag("bad"));
  }

  static StoreStatus readStatus(WireReader reader) {
    return new StoreStatus(
        reader.text("name"),
        reader.text("endpoint"),
        reader.text("bucket"),
        reader.text("prefix"),
        MaintenanceCodec.readName(reader, StoreStatus.State.class),
        reader.text("detail"));
  }

  static ClusterKey readKey(WireReader reader) {
    return new ClusterKey(ByteString.wrap(reader.raw(ClusterKey.BYTES)));
  }

  static StorageClass.InStore readId(WireReader reader) {
    try {
      return StorageClass.store(reader.i64());
    } catch (IllegalArgumentException e) {
      throw reader.invalid("want a store", e);
    }
  }

  private static StoreRequest.Update readUpdate(WireReader reader, boolean isExtended) {
    return new StoreRequest.Update(
        readId(reader),
        reader.text("endpoint"),
        readPem(reader),
        reader.flag("credentials") ? readCredentials(reader, isExtended) : null,
        isExtended ? StoreOptionsCodec.readChange(reader) : StoreOptions.Change.NONE);
  }

  private static Store readStore(WireReader reader, boolean isExtended) {
    return new Store(
        readId(reader),
        new StoreAccess(
            reader.text("endpoint"),
            reader.text("region"),
            reader.text("bucket"),
            reader.flag("virtual host"),
            readPem(reader),
            readCredentials(reader, isExtended),
            isExtended ? StoreOptionsCodec.readOptions(reader) : StoreOptions.DEFAULT),
        reader.text("prefix"));
  }

  private static StoreCredentials readCredentials(WireReader reader, boolean isExtended) {
    return new StoreCredentials(
        reader.text("access key"),
        reader.text("secret key"),
        isExtended ? StoreOptionsCodec.readToken(reader) : "");
  }

  private static String readPem(WireReader reader) {
    return new String(
        BytesCodec.read(reader, "certificates", PEM_BYTES_MAX).toByteArray(),
        StandardCharsets.ISO_8859_1);
  }
}
