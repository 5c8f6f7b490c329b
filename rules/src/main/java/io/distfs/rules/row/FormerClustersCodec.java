package io.distfs.rules.row;

import io.distfs.shared.id.ClusterId;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;

/**
 * The clusters that a state was of before, oldest first; bytes in docs/internals/metadata.md.
 * Stateless.
 */
public final class FormerClustersCodec {
  private static final int VERSION = 1;
  private static final int COUNT_MAX = 65_536;

  private FormerClustersCodec() {}

  public static byte[] encode(List<ClusterId> clusters) {
    ValueWriter out = new ValueWriter(VERSION, Integer.BYTES + 2 * Long.BYTES * clusters.size());
    out.i32(clusters.size());
    for (ClusterId cluster : clusters) {
      UUID uuid = cluster.value();
      out.i64(uuid.getMostSignificantBits()).i64(uuid.getLeastSignificantBits());
    }
    return out.toBytes();
  }

  public static List<ClusterId> decode(byte[] value) {
    ValueReader in = new ValueReader("former clusters", VERSION, value);
    List<ClusterId> clusters = new ArrayList<>();
    for (int left = in.count(COUNT_MAX); left > 0; left--) {
      clusters.add(new ClusterId(new UUID(in.i64(), in.i64())));
    }
    in.end();
    return clusters;
  }
}
