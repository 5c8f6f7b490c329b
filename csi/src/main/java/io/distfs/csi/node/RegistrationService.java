package io.distfs.csi.node;

import io.distfs.csi.proto.InfoRequest;
import io.distfs.csi.proto.PluginInfo;
import io.distfs.csi.proto.RegistrationGrpc;
import io.distfs.csi.proto.RegistrationStatus;
import io.distfs.csi.proto.RegistrationStatusResponse;
import io.distfs.csi.rpc.Calls;
import io.distfs.csi.rpc.Endpoint;
import io.distfs.csi.rpc.IdentityService;
import io.distfs.csi.rpc.ReadyFile;
import io.grpc.stub.StreamObserver;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Tells kubelet where the node plugin listens. Thread-safe. */
public final class RegistrationService extends RegistrationGrpc.RegistrationImplBase {
  private static final Logger LOG = LoggerFactory.getLogger(RegistrationService.class);

  private final Calls calls = new Calls();
  private final Endpoint plugin;
  private final ReadyFile ready;
  private final CompletableFuture<String> refusal = new CompletableFuture<>();

  /** The socket must have the same path for kubelet as for this process. */
  public RegistrationService(Endpoint plugin, ReadyFile ready) {
    this.plugin = plugin;
    this.ready = ready;
  }

  /**
   * Blocks until kubelet refuses the plugin, and returns its reason. Kubelet may not try again
   * until the socket is created anew, so the process must then exit.
   */
  public String awaitRefusal() {
    return refusal.join();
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
    ready.set(status.getPluginRegistered());
    calls.respond(caller, RegistrationStatusResponse::getDefaultInstance);
    if (status.getPluginRegistered()) {
      LOG.info("registered with kubelet");
    } else {
      refusal.complete(status.getError());
    }
  }
}
