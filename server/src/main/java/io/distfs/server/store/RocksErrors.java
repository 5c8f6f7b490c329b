package io.distfs.server.store;

import io.distfs.server.damage.MetadataDamage;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import java.util.List;
import java.util.Locale;
import java.util.function.Function;
import org.rocksdb.RocksDBException;
import org.rocksdb.Status;

/** Turns the errors of one store's RocksDB into ours. Thread-safe. */
final class RocksErrors {
  /** The errnos of a bad sector, a lost file and a corrupt filesystem, as RocksDB prints them. */
  private static final List<String> DAMAGE_WORDS =
      List.of("input/output error", "no such file", "bad message", "structure needs cleaning");

  private volatile Function<MetadataDamage, FsException> onDamage =
      damage -> damage.asError(Errno.EIO);

  void onDamage(Function<MetadataDamage, FsException> listener) {
    onDamage = listener;
  }

  /** ENOSPC for a full disk, else EIO; the message keeps RocksDB's own words. */
  FsException mapped(String doing, RocksDBException error) {
    String message = doing + ": " + error.getMessage();
    Status status = error.getStatus();
    // The sub-code is lost when an earlier background error is reported again; the words are not.
    String words = String.valueOf(error.getMessage()).toLowerCase(Locale.ROOT);
    if ((status != null && status.getSubCode() == Status.SubCode.NoSpace)
        || words.contains("no space left")) {
      return new FsException(Errno.ENOSPC, message, error);
    }
    if ((status != null && status.getCode() == Status.Code.Corruption)
        || DAMAGE_WORDS.stream().anyMatch(words::contains)) {
      return onDamage.apply(MetadataDamage.corrupt(message, error));
    }
    return new FsException(Errno.EIO, message, error);
  }
}
