package io.distfs.csi.controller;

import io.distfs.csi.proto.CreateVolumeRequest;
import io.distfs.csi.proto.VolumeContentSource;
import io.distfs.csi.rpc.Calls;
import io.distfs.csi.rpc.Capabilities;
import io.distfs.csi.rpc.Names;
import io.grpc.Status;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A checked CreateVolume request.
 *
 * @param claim NAMESPACE/NAME; null unless the provisioner passes it
 * @param context for the nodes
 */
record VolumeRequest(
    String id,
    Capacity capacity,
    VolumeParameters parameters,
    VolumeContentSource source,
    @Nullable String claim,
    Map<String, String> context) {
  private static final String CLAIM_KEYS = VolumeParameters.RESERVED + "pvc/";

  static VolumeRequest of(CreateVolumeRequest request) {
    String id = Names.ofVolume(Calls.required("name", request.getName()));
    Capabilities.require(request.getVolumeCapabilitiesList());
    if (request.getModifiableParametersCount() > 0) {
      throw Calls.error(
          Status.INVALID_ARGUMENT,
          "mutable_parameters (a VolumeAttributesClass) are not supported");
    }
    VolumeContentSource source = request.getVolumeContentSource();
    if (request.hasVolumeContentSource() && !source.hasSnapshot() && !source.hasVolume()) {
      throw Calls.error(
          Status.INVALID_ARGUMENT, "volume_content_source names neither a snapshot nor a volume");
    }
    return new VolumeRequest(
        id,
        Capacity.of(request.getCapacityRange()),
        VolumeParameters.parse(request.getParametersMap()),
        source,
        claim(request.getParametersMap()),
        Capabilities.context(request.getVolumeCapabilitiesList()));
  }

  private static @Nullable String claim(Map<String, String> parameters) {
    String name = parameters.get(CLAIM_KEYS + "name");
    return name == null ? null : parameters.getOrDefault(CLAIM_KEYS + "namespace", "") + "/" + name;
  }

  boolean hasSource() {
    return source.hasSnapshot() || source.hasVolume();
  }

  /** What a repeat must agree in. The size is not part of it, since the quota has that. */
  String text() {
    return parameters.text()
        + switch (source.getTypeCase()) {
          case SNAPSHOT -> " snapshot=" + source.getSnapshot().getSnapshotId();
          case VOLUME -> " volume=" + source.getVolume().getVolumeId();
          case TYPE_NOT_SET -> "";
        };
  }
}
