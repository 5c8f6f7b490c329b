package io.distfs.shared.inspect;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distfs.shared.error.FsException;
import io.distfs.shared.fs.ByteString;
import io.distfs.shared.fs.FileLock;
import io.distfs.shared.fs.FileName;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.id.SessionId;
import io.distfs.shared.message.HeldLock;
import io.distfs.shared.wire.WireCodec;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The hex strings are released formats: never regenerate them. */
class InspectCodecTest {
  private static final SessionId SESSION = new SessionId(7);
  private static final InodeId INODE = new InodeId(9);
  private static final Holder HOLDER = new Holder(SESSION, ByteString.of("h:/m"));
  private static final Traffic TRAFFIC = new Traffic(1, 2, 3);
  private static final HeldLock LOCK =
      new HeldLock(SESSION, new FileLock(FileLock.Kind.RECORD, FileLock.Mode.SHARED, 0, 511, 4, 5));

  @Test
  void requestsKeepTheirFormat() {
    InspectRequest request = new InspectRequest.OneFile(INODE, List.of(FileName.of("f")));
    check(request, InspectCodec.REQUEST, "03090000000000000001000166");
  }

  @Test
  void sessionsKeepTheirFormat() {
    MountReport report = new MountReport(SESSION, "1", TRAFFIC, 4, 5, 6, null);
    var page = List.of(new SessionInfo(HOLDER, SessionInfo.State.STALE, 8, 9, report, TRAFFIC));
    check(
        page,
        InspectCodec.SESSIONS,
        "0100070000000000000004000000683a2f6d05005354414c45080000000000000009000000000000"
            + "00010700000000000000010031010000000000000002000000000000000300000000000000040000"
            + "00000000000500000000000000060000000000000001000000000000000200000000000000030000"
            + "0000000000");
  }

  @Test
  void writeModesFollowWhatOlderProgramsKnow() {
    MountReport report = new MountReport(SESSION, "1", TRAFFIC, 4, 5, 6, new WriteMode(true, "r"));
    String older =
        "0700000000000000010031010000000000000002000000000000000300000000000000"
            + "040000000000000005000000000000000600000000000000";
    check(report.with(null), InspectCodec.REPORT, older);
    checkFormat(report, InspectCodec.REPORT, older + "0101010072");
    check(
        new InspectRequest.Sessions(SESSION, InspectRequest.Detail.WRITE_MODES),
        InspectCodec.REQUEST,
        "060700000000000000");
    checkFormat(
        List.of(new SessionInfo(HOLDER, SessionInfo.State.STALE, 8, 9, report, TRAFFIC)),
        InspectCodec.SESSIONS,
        "0100070000000000000004000000683a2f6d05005354414c450800000000000000090000000000000001"
            + older
            + "010000000000000002000000000000000300000000000000"
            + "000101010072");
  }

  @Test
  void filesKeepTheirFormat() {
    FileLocks locks =
        new FileLocks(INODE, ByteString.of("/f"), List.of(LOCK), List.of(), LOCK.session());
    FileState file = new FileState(locks, List.of(SESSION), true, new FileState.Layout(1, 2, 3));
    check(
        file,
        InspectCodec.FILE,
        "0900000000000000020000002f660100070000000000000002010000000000000000ff0100000000"
            + "00000400000000000000050000000000"
            + "010700000000000000"
            + "010007000000000000000101000000000000000200000000"
            + "0000000300000000000000");
  }

  @Test
  void callsKeepTheirFormat() {
    SlowCall call =
        new SlowCall("read", new Caller(5, "c"), INODE, 6, WaitReason.LEASE, LOCK, HOLDER);
    check(
        new MountCalls(List.of(call), List.of()),
        ControlCodec.CALLS,
        "0100040072656164050000000100630900000000000000060000000000000005004c454153450107"
            + "0000000000000002010000000000000000ff01000000000000040000000000000005000000010700"
            + "00000000000004000000683a2f6d0000");
  }

  @Test
  void samplesKeepTheirFormat() {
    LoadSample sample =
        new LoadSample(List.of(), List.of(new LoadSample.Row(5, "c", TRAFFIC, 6)), List.of());
    check(
        sample,
        ControlCodec.SAMPLE,
        "00000100050000000000000001006301000000000000000200000000000000030000000000000006"
            + "000000000000000000");
  }

  private static <T> byte[] checkFormat(T value, WireCodec<T> codec, String hex) {
    byte[] bytes = ByteString.copyOf(codec.encode(value)).toByteArray();
    assertThat(HexFormat.of().formatHex(bytes)).isEqualTo(hex);
    assertThat(codec.decode(ByteBuffer.wrap(bytes))).isEqualTo(value);
    return bytes;
  }

  /** Also checks that every truncation is refused. */
  private static <T> void check(T value, WireCodec<T> codec, String hex) {
    byte[] bytes = checkFormat(value, codec, hex);
    for (int length = 0; length < bytes.length; length++) {
      ByteBuffer cut = ByteBuffer.wrap(bytes, 0, length);
      assertThatThrownBy(() -> codec.decode(cut)).isInstanceOf(FsException.class);
    }
  }
}
