package io.distfs.shared.wire;

import static io.distfs.shared.wire.Codecs.numbered;

import io.distfs.shared.message.LevelPlan;
import io.distfs.shared.message.UpgradeRequest;
import java.util.List;

/** Bytes of {@code UPGRADE}, the request for the next feature level. Stateless. */
public final class UpgradeCodec {
  public static final WireCodec<UpgradeRequest> REQUEST =
      WireCodec.of(
          "upgrade",
          numbered(
              "upgrade request",
              0,
              List.of(UpgradeRequest.AFTER_TRIAL, UpgradeRequest.NOW, UpgradeRequest.FORCED)));
  public static final WireCodec<LevelPlan> PLAN = WireCodec.of("plan", UpgradeCodec::plan);

  private UpgradeCodec() {}

  static LevelPlan plan(FieldIo<LevelPlan> io) {
    return new LevelPlan(io.u8(LevelPlan::level), io.u63("beginning", LevelPlan::beginsSeconds));
  }
}
