package io.distfs.mount.state;

import io.distfs.shared.id.ClusterId;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.key.Scope;
import io.distfs.shared.wire.ScopeCodec;
import io.distfs.shared.wire.WireReader;
import io.distfs.shared.wire.WireWriter;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * What stays the same for all daemons of one mount. Immutable.
 *
 * @param device {@code major:minor}
 * @param namespace the PID namespace in which the kernel names callers
 * @param hasReadOnlyKey whether the key made it read-only, rather than an option
 * @param fixed what a successor must have in common with the first daemon, by name
 * @param scope of the key, if it has one. Earlier versions leave zeros in its place
 */
public record MountIdentity(
    Path point,
    String device,
    String namespace,
    ClusterId cluster,
    InodeId root,
    Protocol protocol,
    boolean hasReadOnlyKey,
    Map<String, String> fixed,
    @Nullable Scope scope) {
  /** The outcome of FUSE_INIT, which the kernel sends only once. */
  public record Protocol(int minor, long flags, int requestBytes) {}

  public MountIdentity {
    fixed = Map.copyOf(fixed);
  }

  void write(WireWriter out) {
    out.text("mount point", point.toString());
    out.text("device", device);
    out.text("namespace", namespace);
    out.uuid(cluster.value());
    out.i64(root.value());
    out.i32(protocol.minor);
    out.i64(protocol.flags);
    out.i32(protocol.requestBytes);
    out.flag(hasReadOnlyKey);
    out.u8(fixed.size());
    new TreeMap<>(fixed)
        .forEach(
            (name, value) -> {
              out.text("name", name);
              out.text(name, value);
            });
    out.flag(scope != null);
    if (scope != null) {
      ScopeCodec.SCOPE.write(out, scope);
    }
  }

  static MountIdentity read(WireReader in) {
    return new MountIdentity(
        Path.of(in.text("mount point")),
        in.text("device"),
        in.text("namespace"),
        new ClusterId(in.uuid()),
        new InodeId(in.i64()),
        new Protocol(in.i32(), in.i64(), in.i32()),
        in.flag("read-only key"),
        readFixed(in),
        in.flag("scoped key") ? ScopeCodec.SCOPE.read(in) : null);
  }

  private static Map<String, String> readFixed(WireReader in) {
    Map<String, String> fixed = new HashMap<>();
    for (int left = in.u8(); left > 0; left--) {
      fixed.put(in.text("name"), in.text("value"));
    }
    return fixed;
  }
}
