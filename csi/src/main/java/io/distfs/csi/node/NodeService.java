package io.distfs.csi.node;

import io.distfs.csi.proto.NodeGetCapabilitiesRequest;
import io.distfs.csi.proto.NodeGetCapabilitiesResponse;
import io.distfs.csi.proto.NodeGetInfoRequest;
import io.distfs.csi.proto.NodeGetInfoResponse;
import io.distfs.csi.proto.NodeGetVolumeStatsRequest;
import io.distfs.csi.proto.NodeGetVolumeStatsResponse;
import io.distfs.csi.proto.NodeGrpc;
import io.distfs.csi.proto.NodePublishVolumeRequest;
import io.distfs.csi.proto.NodePublishVolumeResponse;
import io.distfs.csi.proto.NodeServiceCapability;
import io.distfs.csi.proto.NodeUnpublishVolumeRequest;
import io.distfs.csi.proto.NodeUnpublishVolumeResponse;
import io.distfs.csi.rpc.Calls;
import io.distfs.csi.rpc.Capabilities;
import io.distfs.csi.rpc.Names;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/** The Node service. Thread-safe. */
public final class NodeService extends NodeGrpc.NodeImplBase {
  private static final String STATIC_PATH = "path";

  private final Calls calls = new Calls();
  private final String nodeId;
  private final NodeMount mount;

  /** For a node, by its name in Kubernetes. */
  public NodeService(String nodeId, NodeMount mount) {
    this.nodeId = nodeId;
    this.mount = mount;
  }

  @Override
  public void nodeGetCapabilities(
      NodeGetCapabilitiesRequest request, StreamObserver<NodeGetCapabilitiesResponse> caller) {
    calls.respond(
        caller,
        () -> {
          var response = NodeGetCapabilitiesResponse.newBuilder();
          response
              .addCapabilitiesBuilder()
              .getRpcBuilder()
              .setType(NodeServiceCapability.RPC.Type.GET_VOLUME_STATS);
          return response.build();
        });
  }

  @Override
  public void nodeGetInfo(NodeGetInfoRequest request, StreamObserver<NodeGetInfoResponse> caller) {
    calls.respond(caller, () -> NodeGetInfoResponse.newBuilder().setNodeId(nodeId).build());
  }

  @Override
  public void nodePublishVolume(
      NodePublishVolumeRequest request, StreamObserver<NodePublishVolumeResponse> caller) {
    calls.respond(
        caller,
        () -> {
          String source =
              source(
                  Calls.required("volume_id", request.getVolumeId()),
                  request.getVolumeContextMap());
          Path target = path("target_path", request.getTargetPath());
          Capabilities.require(List.of(request.getVolumeCapability()));
          mount.publish(
              source,
              target,
              Capabilities.attributes(
                  request.getVolumeCapability(),
                  request.getReadonly(),
                  request.getVolumeContextMap()));
          mount.warnOfIgnoredFlags(source, request.getVolumeCapability());
          return NodePublishVolumeResponse.getDefaultInstance();
        });
  }

  @Override
  public void nodeUnpublishVolume(
      NodeUnpublishVolumeRequest request, StreamObserver<NodeUnpublishVolumeResponse> caller) {
    calls.respond(
        caller,
        () -> {
          String _ = Calls.required("volume_id", request.getVolumeId());
          mount.unpublish(path("target_path", request.getTargetPath()));
          return NodeUnpublishVolumeResponse.getDefaultInstance();
        });
  }

  @Override
  public void nodeGetVolumeStats(
      NodeGetVolumeStatsRequest request, StreamObserver<NodeGetVolumeStatsResponse> caller) {
    calls.respond(
        caller,
        () -> {
          String _ = Calls.required("volume_id", request.getVolumeId());
          return NodeGetVolumeStatsResponse.newBuilder()
              .addAllUsage(mount.usage(path("volume_path", request.getVolumePath())))
              .build();
        });
  }

  /** The directory to publish, relative to the driver's root. */
  private static String source(String id, Map<String, String> attributes) {
    for (String key : attributes.keySet()) {
      // Kubernetes adds keys of the form DOMAIN/NAME.
      if (!key.equals(STATIC_PATH) && !key.contains("/")) {
        throw Calls.error(
            Status.INVALID_ARGUMENT, "unknown volume attribute '%s'; the only one is path", key);
      }
    }
    String given = attributes.get(STATIC_PATH);
    if (given == null) {
      return Names.checked("volume_id", id) + "/" + Names.DATA;
    }
    Path path = path(STATIC_PATH, given);
    if (path.isAbsolute()
        || List.of(given.split("/", -1)).contains("..")
        || path.normalize().toString().isEmpty()) {
      throw Calls.error(
          Status.INVALID_ARGUMENT,
          "path '%s' must name a directory below the driver's root, relative to it and without '..'",
          given);
    }
    return path.normalize().toString();
  }

  private static Path path(String field, String text) {
    try {
      return Path.of(Calls.required(field, text));
    } catch (InvalidPathException e) {
      throw Calls.error(Status.INVALID_ARGUMENT, "%s is not a path: %s", field, e.getReason());
    }
  }
}
