package io.distfs.csi.node;

import io.distfs.csi.proto.InfoRequest;
import io.distfs.csi.proto.PluginInfo;
import io.distfs.csi.proto.RegistrationGrpc;
import io.distfs.csi.proto.RegistrationStatus;
import io.distfs.csi.proto.RegistrationStatusResponse;
import io.distfs.csi.rpc.Calls;
import io.distfs.csi.rpc.Endpoint;
import io.distfs.csi.rpc.IdentityService;
import io.grpc.stub.StreamObserver;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Tells kubelet where the node plugin listens. Thread-safe. */
public final class RegistrationService extends RegistrationGrpc.RegistrationImplBase {
  private static final Logger LOG = LoggerFactory.getLogger(RegistrationService.class);

  private final Calls calls = new Calls();
  private final Endpoint plugin;

  /** The socket must have the same path for kubelet as for this process. */
  public RegistrationService(Endpoint plugin) {
    this.plugin = plugin;
  }

  @Override
  public void getInfo(InfoRequest request, StreamObserver<PluginInfo> caller) {
    calls.respond(
        caller,
        () ->
            PluginInfo.newBuilder()
                .setType("CSIPlugin")
                .setName(IdentityService.DRIVER)
                .setEndpoint(plugin.socket().toString())
                .addSupportedVersions("1.0.0")
                .build());
  }

  @Override
  public void notifyRegistrationStatus(
      RegistrationStatus status, StreamObserver<RegistrationStatusResponse> caller) {
    if (status.getPluginRegistered()) {
      LOG.info("registered with kubelet");
    } else {
      LOG.error("kubelet has refused the plugin, and will try again: {}", status.getError());
    }
    calls.respond(caller, RegistrationStatusResponse::getDefaultInstance);
  }
}
