package io.distfs.shared.wire;

import static io.distfs.shared.wire.StoreCodec.STORE_ID;

import io.distfs.shared.id.InodeId;
import io.distfs.shared.message.Mutation.ChangeSettings;
import io.distfs.shared.setting.SettingsOwner;
import io.distfs.shared.store.StoreOptions;
import io.distfs.shared.store.StoreRequest;
import io.distfs.shared.store.StoreRequest.Add;
import io.distfs.shared.store.StoreRequest.Adopt;
import io.distfs.shared.store.StoreRequest.Numbered;
import io.distfs.shared.store.StoreRequest.Remove;
import io.distfs.shared.store.StoreRequest.Resume;
import io.distfs.shared.store.StoreRequest.Schedule;
import io.distfs.shared.store.StoreRequest.Scrub;
import io.distfs.shared.store.StoreRequest.ShowKey;
import io.distfs.shared.store.StoreRequest.Update;

/**
 * Bytes of {@code STORE_ADMIN}. A request has the tag of the change that it leads to. Stateless.
 */
public final class StoreRequestCodec {
  public static final WireCodec<Numbered> REQUEST =
      WireCodec.of("request about a store", StoreRequestCodec::request);

  private static final Union<StoreRequest> REQUESTS =
      Union.of("request about a store", StoreRequest.class)
          .add(3, Add.class, add(false))
          .add(4, Remove.class, io -> new Remove(io.field(STORE_ID, Remove::store)))
          .add(5, Adopt.class, io -> new Adopt(io.field(STORE_ID, Adopt::store)))
          .add(6, Scrub.class, StoreRequestCodec::scrub)
          .add(9, Update.class, update(false))
          .add(10, ShowKey.class, _ -> new ShowKey())
          .add(14, Resume.class, io -> new Resume(io.field(STORE_ID, Resume::store)))
          .addIf(15, Add.class, add -> add.store().access().isExtended(), add(true))
          .addIf(16, Update.class, StoreRequestCodec::isExtended, update(true))
          .add(17, Schedule.class, StoreRequestCodec::schedule)
          .build();

  private StoreRequestCodec() {}

  private static Numbered request(FieldIo<Numbered> io) {
    return new Numbered(io.i64(Numbered::id), io.field(REQUESTS, Numbered::request));
  }

  private static Codec<Add> add(boolean isExtended) {
    return io -> new Add(io.field(StoreCodec.store(isExtended), Add::store));
  }

  private static Scrub scrub(FieldIo<Scrub> io) {
    return new Scrub(io.field(STORE_ID, Scrub::store), io.flag("reads", Scrub::reads));
  }

  private static boolean isExtended(Update update) {
    return !update.options().equals(StoreOptions.Change.NONE)
        || (update.credentials() != null && update.credentials().isTemporary());
  }

  private static Codec<Update> update(boolean isExtended) {
    return io ->
        new Update(
            io.field(STORE_ID, Update::store),
            io.text("endpoint", Update::endpoint),
            io.field(StoreCodec.PEM, Update::caPem),
            io.optional("credentials", StoreCodec.credentials(isExtended), Update::credentials),
            isExtended
                ? io.field(StoreCodec::optionsChange, Update::options)
                : StoreOptions.Change.NONE);
  }

  private static Schedule schedule(FieldIo<Schedule> io) {
    ChangeSettings change =
        io.field(
            SettingsCodec::change,
            asked -> new ChangeSettings(SettingsOwner.of(asked.directory()), asked.values()));
    if (change.owner().kind() != SettingsOwner.Kind.DIRECTORY) {
      io.rejectIfReading("want a directory");
    }
    return new Schedule(new InodeId(change.owner().id()), change.values());
  }
}
