package io.distfs.shared.transport;

import io.distfs.shared.inspect.ControlCodec;
import io.distfs.shared.inspect.Holder;
import io.distfs.shared.inspect.InspectCodec;
import io.distfs.shared.inspect.InspectRequest;
import io.distfs.shared.inspect.LoadSample;
import io.distfs.shared.inspect.MountCalls;
import io.distfs.shared.inspect.MountReport;
import io.distfs.shared.inspect.Traffic;
import io.distfs.shared.inspect.WriteMode;
import io.distfs.shared.wire.Empty;
import io.distfs.shared.wire.WireCodec;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Function;

/** The requests that inspect sessions, locks and single processes. */
public final class InspectRpcs {
  /** Each request has another type of response, which {@code Inspector} decodes. */
  public static final Rpc<InspectRequest, ByteBuffer> INSPECT =
      new Rpc<>(
          MessageKind.INSPECT,
          InspectCodec.REQUEST,
          new WireCodec<>(Function.identity(), Function.identity()));

  public static final Rpc<MountReport, Optional<Holder>> MOUNT_REPORT =
      new Rpc<>(MessageKind.MOUNT_REPORT, InspectCodec.REPORT, InspectCodec.HOLDER);

  public static final Rpc<Empty, Traffic> SERVER_LOAD =
      new Rpc<>(MessageKind.SERVER_LOAD, WireCodec.EMPTY, InspectCodec.LOAD);

  public static final Rpc<Empty, MountCalls> MOUNT_CALLS =
      new Rpc<>(MessageKind.MOUNT_CALLS, WireCodec.EMPTY, ControlCodec.CALLS);

  public static final Rpc<Duration, LoadSample> MOUNT_LOAD =
      new Rpc<>(MessageKind.MOUNT_LOAD, ControlCodec.INTERVAL, ControlCodec.SAMPLE);

  public static final Rpc<Empty, WriteMode> MOUNT_MODE =
      new Rpc<>(MessageKind.MOUNT_MODE, WireCodec.EMPTY, InspectCodec.MODE);

  public static final Rpc<Empty, String> METRICS =
      new Rpc<>(MessageKind.METRICS, WireCodec.EMPTY, ControlCodec.TEXT);

  public static final Rpc<Empty, String> THREADS =
      new Rpc<>(MessageKind.THREADS, WireCodec.EMPTY, ControlCodec.TEXT);

  private InspectRpcs() {}
}
