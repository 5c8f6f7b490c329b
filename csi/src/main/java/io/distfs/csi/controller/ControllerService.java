package io.distfs.csi.controller;

import io.distfs.csi.proto.ControllerExpandVolumeRequest;
import io.distfs.csi.proto.ControllerExpandVolumeResponse;
import io.distfs.csi.proto.ControllerGetCapabilitiesRequest;
import io.distfs.csi.proto.ControllerGetCapabilitiesResponse;
import io.distfs.csi.proto.ControllerGrpc;
import io.distfs.csi.proto.ControllerServiceCapability.RPC;
import io.distfs.csi.proto.CreateSnapshotRequest;
import io.distfs.csi.proto.CreateSnapshotResponse;
import io.distfs.csi.proto.CreateVolumeRequest;
import io.distfs.csi.proto.CreateVolumeResponse;
import io.distfs.csi.proto.DeleteSnapshotRequest;
import io.distfs.csi.proto.DeleteSnapshotResponse;
import io.distfs.csi.proto.DeleteVolumeRequest;
import io.distfs.csi.proto.DeleteVolumeResponse;
import io.distfs.csi.proto.GetCapacityRequest;
import io.distfs.csi.proto.GetCapacityResponse;
import io.distfs.csi.proto.ListSnapshotsRequest;
import io.distfs.csi.proto.ListSnapshotsResponse;
import io.distfs.csi.proto.ListVolumesRequest;
import io.distfs.csi.proto.ListVolumesResponse;
import io.distfs.csi.proto.Snapshot;
import io.distfs.csi.proto.ValidateVolumeCapabilitiesRequest;
import io.distfs.csi.proto.ValidateVolumeCapabilitiesResponse;
import io.distfs.csi.proto.Volume;
import io.distfs.csi.proto.VolumeCapability;
import io.distfs.csi.rpc.Calls;
import io.distfs.csi.rpc.Capabilities;
import io.distfs.csi.rpc.Names;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import java.util.List;

/** The Controller service. It checks a request before it waits for the cluster. Thread-safe. */
public final class ControllerService extends ControllerGrpc.ControllerImplBase {
  private static final List<RPC.Type> CAPABILITIES =
      List.of(
          RPC.Type.CREATE_DELETE_VOLUME,
          RPC.Type.LIST_VOLUMES,
          RPC.Type.GET_CAPACITY,
          RPC.Type.CREATE_DELETE_SNAPSHOT,
          RPC.Type.LIST_SNAPSHOTS,
          RPC.Type.CLONE_VOLUME,
          RPC.Type.EXPAND_VOLUME);

  private final Calls calls = new Calls();
  private final ControllerAssembly assembly;

  /** The assembly need not be connected yet. */
  public ControllerService(ControllerAssembly assembly) {
    this.assembly = assembly;
  }

  @Override
  public void controllerGetCapabilities(
      ControllerGetCapabilitiesRequest request,
      StreamObserver<ControllerGetCapabilitiesResponse> caller) {
    calls.respond(
        caller,
        () -> {
          var response = ControllerGetCapabilitiesResponse.newBuilder();
          CAPABILITIES.forEach(
              type -> response.addCapabilitiesBuilder().getRpcBuilder().setType(type));
          return response.build();
        });
  }

  @Override
  public void createVolume(
      CreateVolumeRequest request, StreamObserver<CreateVolumeResponse> caller) {
    calls.respond(
        caller,
        () -> {
          VolumeRequest checked = VolumeRequest.of(request);
          return CreateVolumeResponse.newBuilder().setVolume(volumes().create(checked)).build();
        });
  }

  @Override
  public void deleteVolume(
      DeleteVolumeRequest request, StreamObserver<DeleteVolumeResponse> caller) {
    calls.respond(
        caller,
        () -> {
          String id = Names.checked("volume_id", request.getVolumeId());
          volumes().delete(id);
          return DeleteVolumeResponse.getDefaultInstance();
        });
  }

  @Override
  public void controllerExpandVolume(
      ControllerExpandVolumeRequest request,
      StreamObserver<ControllerExpandVolumeResponse> caller) {
    calls.respond(
        caller,
        () -> {
          String id = Names.checked("volume_id", request.getVolumeId());
          Capacity capacity = Capacity.of(request.getCapacityRange());
          if (capacity.bytes() == 0) {
            throw Calls.error(Status.INVALID_ARGUMENT, "capacity_range is required");
          }
          if (request.hasVolumeCapability()) {
            Capabilities.require(List.of(request.getVolumeCapability()));
          }
          return ControllerExpandVolumeResponse.newBuilder()
              .setCapacityBytes(volumes().expand(id, capacity))
              .build();
        });
  }

  @Override
  public void validateVolumeCapabilities(
      ValidateVolumeCapabilitiesRequest request,
      StreamObserver<ValidateVolumeCapabilitiesResponse> caller) {
    calls.respond(
        caller,
        () -> {
          String id = Names.checked("volume_id", request.getVolumeId());
          List<VolumeCapability> wanted = request.getVolumeCapabilitiesList();
          Capabilities.requireAny(wanted);
          var _ = VolumeDirectory.require(volumes().root(), id);
          var response = ValidateVolumeCapabilitiesResponse.newBuilder();
          Capabilities.objection(wanted)
              .ifPresentOrElse(
                  response::setMessage,
                  () -> response.getConfirmedBuilder().addAllVolumeCapabilities(wanted));
          return response.build();
        });
  }

  @Override
  public void listVolumes(ListVolumesRequest request, StreamObserver<ListVolumesResponse> caller) {
    calls.respond(
        caller,
        () -> {
          Page.Request wanted =
              Page.Request.of(request.getStartingToken(), request.getMaxEntries());
          Page<Volume> page = volumes().list(wanted);
          var response = ListVolumesResponse.newBuilder().setNextToken(page.nextToken());
          page.items().forEach(volume -> response.addEntriesBuilder().setVolume(volume));
          return response.build();
        });
  }

  @Override
  public void getCapacity(GetCapacityRequest request, StreamObserver<GetCapacityResponse> caller) {
    calls.respond(
        caller,
        () ->
            GetCapacityResponse.newBuilder()
                .setAvailableCapacity(
                    Capabilities.objection(request.getVolumeCapabilitiesList()).isPresent()
                        ? 0
                        : volumes().availableBytes())
                .build());
  }

  @Override
  public void createSnapshot(
      CreateSnapshotRequest request, StreamObserver<CreateSnapshotResponse> caller) {
    calls.respond(
        caller,
        () -> {
          String name = Names.ofSnapshot(Calls.required("name", request.getName()));
          String volume = Names.checked("source_volume_id", request.getSourceVolumeId());
          for (String key : request.getParametersMap().keySet()) {
            if (!key.startsWith(VolumeParameters.RESERVED)) {
              throw Calls.error(
                  Status.INVALID_ARGUMENT, "unknown parameter '%s'; snapshots take none", key);
            }
          }
          return CreateSnapshotResponse.newBuilder()
              .setSnapshot(snapshots().create(volume, name))
              .build();
        });
  }

  @Override
  public void deleteSnapshot(
      DeleteSnapshotRequest request, StreamObserver<DeleteSnapshotResponse> caller) {
    calls.respond(
        caller,
        () -> {
          String id = Calls.required("snapshot_id", request.getSnapshotId());
          snapshots().delete(id);
          return DeleteSnapshotResponse.getDefaultInstance();
        });
  }

  @Override
  public void listSnapshots(
      ListSnapshotsRequest request, StreamObserver<ListSnapshotsResponse> caller) {
    calls.respond(
        caller,
        () -> {
          Page.Request wanted =
              Page.Request.of(request.getStartingToken(), request.getMaxEntries());
          Page<Snapshot> page =
              snapshots().list(request.getSourceVolumeId(), request.getSnapshotId(), wanted);
          var response = ListSnapshotsResponse.newBuilder().setNextToken(page.nextToken());
          page.items().forEach(snapshot -> response.addEntriesBuilder().setSnapshot(snapshot));
          return response.build();
        });
  }

  private Volumes volumes() {
    return assembly.parts().volumes();
  }

  private Snapshots snapshots() {
    return assembly.parts().snapshots();
  }
}
