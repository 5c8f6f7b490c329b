package io.distfs.csi.rpc;

import com.google.common.hash.Hashing;
import io.distfs.shared.fs.FileName;
import io.distfs.shared.fs.SnapshotInfo;
import io.grpc.Status;
import java.nio.charset.StandardCharsets;
import java.util.regex.Pattern;

/** The IDs of volumes and snapshots, which are also their file names. Stateless. */
public final class Names {
  /** The directory in a volume's own that pods see. */
  public static final String DATA = "data";

  /** With a slash between them they fill the 128 bytes that the specification gives an ID. */
  private static final int VOLUME_LENGTH_MAX = 64;

  private static final int SNAPSHOT_LENGTH_MAX = 63;
  private static final Pattern PLAIN = Pattern.compile("[A-Za-z0-9][A-Za-z0-9._-]*");

  private Names() {}

  /** The ID of the volume with this name. */
  public static String ofVolume(String name) {
    return isPlain(name, VOLUME_LENGTH_MAX) ? name : hash(name);
  }

  /** The file name of the snapshot with this name. */
  public static String ofSnapshot(String name) {
    return isPlain(name, SNAPSHOT_LENGTH_MAX) && !name.startsWith(SnapshotInfo.SCHEDULED_PREFIX)
        ? name
        : hash(name).substring(0, SNAPSHOT_LENGTH_MAX);
  }

  /**
   * An ID from a request; INVALID_ARGUMENT unless it can only name an entry of the driver's root.
   */
  public static String checked(String field, String id) {
    if (!isId(Calls.required(field, id))) {
      throw Calls.error(
          Status.INVALID_ARGUMENT,
          "%s '%s' is not an ID of this driver, which is a plain file name",
          field,
          id);
    }
    return id;
  }

  /** Whether this has the form of a volume's ID. */
  public static boolean isId(String text) {
    return isPlain(text, FileName.BYTES_MAX);
  }

  /** A plain name is shorter than a hash, so that it never equals one. */
  private static boolean isPlain(String name, int hashLength) {
    return name.length() < hashLength && PLAIN.matcher(name).matches();
  }

  private static String hash(String name) {
    return Hashing.sha256().hashString(name, StandardCharsets.UTF_8).toString();
  }
}
