package io.distfs.shared.wire;

import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.message.LevelPlan;
import io.distfs.shared.message.UpgradeRequest;
import java.nio.ByteBuffer;
import java.util.List;

/** Bytes of the request for the next level, and of the answer. Stateless. */
public final class UpgradeCodec {
  /** By their numbers on the wire. */
  private static final List<UpgradeRequest> REQUESTS =
      List.of(UpgradeRequest.AFTER_TRIAL, UpgradeRequest.NOW, UpgradeRequest.FORCED);

  private UpgradeCodec() {}

  /** The request. */
  public static ByteBuffer encode(UpgradeRequest request) {
    return Decoding.encode(request, (writer, value) -> writer.u8(REQUESTS.indexOf(value)));
  }

  /**
   * The request.
   *
   * @throws io.distfs.shared.error.FsException EBADMSG if the bytes are no request
   */
  public static UpgradeRequest decode(ByteBuffer bytes) {
    int number = Decoding.decode("upgrade", bytes, WireReader::u8);
    if (number >= REQUESTS.size()) {
      throw new FsException(Errno.EBADMSG, "upgrade: unknown request " + number);
    }
    return REQUESTS.get(number);
  }

  /** When which level begins. */
  public static ByteBuffer encodePlan(LevelPlan plan) {
    return Decoding.encode(plan, ClusterCodec::writePlan);
  }

  /**
   * When which level begins.
   *
   * @throws io.distfs.shared.error.FsException EBADMSG if the bytes are not that
   */
  public static LevelPlan decodePlan(ByteBuffer bytes) {
    return Decoding.decode("plan", bytes, ClusterCodec::readPlan);
  }
}
