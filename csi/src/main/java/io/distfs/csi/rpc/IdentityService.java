package io.distfs.csi.rpc;

import com.google.protobuf.BoolValue;
import io.distfs.csi.proto.GetPluginCapabilitiesRequest;
import io.distfs.csi.proto.GetPluginCapabilitiesResponse;
import io.distfs.csi.proto.GetPluginInfoRequest;
import io.distfs.csi.proto.GetPluginInfoResponse;
import io.distfs.csi.proto.IdentityGrpc;
import io.distfs.csi.proto.PluginCapability;
import io.distfs.csi.proto.ProbeRequest;
import io.distfs.csi.proto.ProbeResponse;
import io.distfs.shared.ProductVersion;
import io.distfs.shared.error.FsException;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import java.util.function.BooleanSupplier;

/** The Identity service of both plugins. Thread-safe. */
public final class IdentityService extends IdentityGrpc.IdentityImplBase {
  /** The driver's name in Kubernetes objects. */
  public static final String DRIVER = "csi.distfs.io";

  private final Calls calls = new Calls();
  private final BooleanSupplier isReady;

  /** With a check that throws an FsException for a fault that needs mending. */
  public IdentityService(BooleanSupplier isReady) {
    this.isReady = isReady;
  }

  @Override
  public void getPluginInfo(
      GetPluginInfoRequest request, StreamObserver<GetPluginInfoResponse> caller) {
    calls.respond(
        caller,
        () ->
            GetPluginInfoResponse.newBuilder()
                .setName(DRIVER)
                .setVendorVersion(ProductVersion.number())
                .build());
  }

  @Override
  public void getPluginCapabilities(
      GetPluginCapabilitiesRequest request, StreamObserver<GetPluginCapabilitiesResponse> caller) {
    calls.respond(
        caller,
        () -> {
          var response = GetPluginCapabilitiesResponse.newBuilder();
          response
              .addCapabilitiesBuilder()
              .getServiceBuilder()
              .setType(PluginCapability.Service.Type.CONTROLLER_SERVICE);
          response
              .addCapabilitiesBuilder()
              .getVolumeExpansionBuilder()
              .setType(PluginCapability.VolumeExpansion.Type.ONLINE);
          return response.build();
        });
  }

  @Override
  public void probe(ProbeRequest request, StreamObserver<ProbeResponse> caller) {
    calls.respond(
        caller,
        () -> {
          try {
            return ProbeResponse.newBuilder()
                .setReady(BoolValue.of(isReady.getAsBoolean()))
                .build();
          } catch (FsException e) {
            throw Calls.error(Status.FAILED_PRECONDITION, "%s", e.detail());
          }
        });
  }
}
