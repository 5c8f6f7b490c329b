package io.distfs.integration.volumes;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.distfs.csi.proto.CapacityRange;
import io.distfs.csi.proto.ControllerExpandVolumeRequest;
import io.distfs.csi.proto.ControllerGrpc;
import io.distfs.csi.proto.CreateSnapshotRequest;
import io.distfs.csi.proto.CreateVolumeRequest;
import io.distfs.csi.proto.CreateVolumeResponse;
import io.distfs.csi.proto.DeleteSnapshotRequest;
import io.distfs.csi.proto.DeleteVolumeRequest;
import io.distfs.csi.proto.IdentityGrpc;
import io.distfs.csi.proto.ListVolumesRequest;
import io.distfs.csi.proto.NodeGetVolumeStatsRequest;
import io.distfs.csi.proto.NodeGrpc;
import io.distfs.csi.proto.NodePublishVolumeRequest;
import io.distfs.csi.proto.NodeUnpublishVolumeRequest;
import io.distfs.csi.proto.ProbeRequest;
import io.distfs.csi.proto.RegistrationGrpc;
import io.distfs.csi.proto.Snapshot;
import io.distfs.csi.proto.Volume;
import io.distfs.csi.proto.VolumeCapability;
import io.distfs.csi.proto.VolumeUsage;
import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.shaded.io.netty.channel.MultiThreadIoEventLoopGroup;
import io.grpc.netty.shaded.io.netty.channel.epoll.EpollDomainSocketChannel;
import io.grpc.netty.shaded.io.netty.channel.epoll.EpollIoHandler;
import io.grpc.netty.shaded.io.netty.channel.unix.DomainSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Future;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;

/** Calls a plugin as a sidecar or kubelet does. */
final class CsiClient implements AutoCloseable {
  static final long MIB = 1 << 20;
  static final long GIB = 1 << 30;
  static final VolumeCapability SHARED =
      VolumeCapability.newBuilder()
          .setMount(VolumeCapability.MountVolume.getDefaultInstance())
          .setAccessMode(
              VolumeCapability.AccessMode.newBuilder()
                  .setMode(VolumeCapability.AccessMode.Mode.MULTI_NODE_MULTI_WRITER))
          .build();

  private static final Duration LIMIT = Duration.ofMinutes(2);

  private final MultiThreadIoEventLoopGroup loop =
      new MultiThreadIoEventLoopGroup(1, EpollIoHandler.newFactory());
  private final ManagedChannel channel;

  CsiClient(Path socket) {
    channel =
        NettyChannelBuilder.forAddress(new DomainSocketAddress(socket.toString()))
            .channelType(EpollDomainSocketChannel.class, DomainSocketAddress.class)
            .eventLoopGroup(loop)
            .overrideAuthority("localhost")
            .usePlaintext()
            .build();
  }

  IdentityGrpc.IdentityBlockingStub identity() {
    return IdentityGrpc.newBlockingStub(channel).withDeadlineAfter(LIMIT);
  }

  ControllerGrpc.ControllerBlockingStub controller() {
    return ControllerGrpc.newBlockingStub(channel).withDeadlineAfter(LIMIT);
  }

  NodeGrpc.NodeBlockingStub node() {
    return NodeGrpc.newBlockingStub(channel).withDeadlineAfter(LIMIT);
  }

  RegistrationGrpc.RegistrationBlockingStub registration() {
    return RegistrationGrpc.newBlockingStub(channel).withWaitForReady().withDeadlineAfter(LIMIT);
  }

  boolean isReady() {
    return identity().probe(ProbeRequest.getDefaultInstance()).getReady().getValue();
  }

  /** Throws unless the plugin is ready. */
  void probe() {
    if (!isReady()) {
      throw Status.UNAVAILABLE.withDescription("not ready").asRuntimeException();
    }
  }

  /** Repeats a call until it succeeds. */
  void eventually(Runnable call) {
    await("a call to succeed")
        .ignoreException(StatusRuntimeException.class)
        .until(
            () -> {
              channel.resetConnectBackoff();
              call.run();
              return true;
            });
  }

  static ConditionFactory await(String what) {
    return Awaitility.await(what).atMost(LIMIT).pollInSameThread();
  }

  static CreateVolumeRequest.Builder volume(String name, long bytes) {
    return CreateVolumeRequest.newBuilder()
        .setName(name)
        .addVolumeCapabilities(SHARED)
        .setCapacityRange(CapacityRange.newBuilder().setRequiredBytes(bytes));
  }

  static CreateVolumeRequest.Builder restored(String name, long bytes, String snapshot) {
    var request = volume(name, bytes);
    request.getVolumeContentSourceBuilder().getSnapshotBuilder().setSnapshotId(snapshot);
    return request;
  }

  static CreateVolumeRequest.Builder cloned(String name, long bytes, String source) {
    var request = volume(name, bytes);
    request.getVolumeContentSourceBuilder().getVolumeBuilder().setVolumeId(source);
    return request;
  }

  @CanIgnoreReturnValue
  Volume create(CreateVolumeRequest.Builder request) {
    return controller().createVolume(request.build()).getVolume();
  }

  /** Leaves the call running. */
  Future<CreateVolumeResponse> begin(CreateVolumeRequest.Builder request) {
    return ControllerGrpc.newFutureStub(channel).createVolume(request.build());
  }

  void delete(String id) {
    controller().deleteVolume(DeleteVolumeRequest.newBuilder().setVolumeId(id).build());
  }

  long expand(String id, long bytes) {
    return controller()
        .controllerExpandVolume(
            ControllerExpandVolumeRequest.newBuilder()
                .setVolumeId(id)
                .setCapacityRange(CapacityRange.newBuilder().setRequiredBytes(bytes))
                .build())
        .getCapacityBytes();
  }

  List<String> volumes() {
    return controller()
        .listVolumes(ListVolumesRequest.getDefaultInstance())
        .getEntriesList()
        .stream()
        .map(entry -> entry.getVolume().getVolumeId())
        .toList();
  }

  Snapshot snapshot(String volume, String name) {
    return controller()
        .createSnapshot(
            CreateSnapshotRequest.newBuilder().setSourceVolumeId(volume).setName(name).build())
        .getSnapshot();
  }

  void deleteSnapshot(String id) {
    controller().deleteSnapshot(DeleteSnapshotRequest.newBuilder().setSnapshotId(id).build());
  }

  static NodePublishVolumeRequest.Builder at(String id, Path target) {
    return NodePublishVolumeRequest.newBuilder()
        .setVolumeId(id)
        .setTargetPath(target.toString())
        .setVolumeCapability(SHARED);
  }

  void publish(NodePublishVolumeRequest.Builder request) {
    node().nodePublishVolume(request.build());
  }

  void unpublish(Path target) {
    node()
        .nodeUnpublishVolume(
            NodeUnpublishVolumeRequest.newBuilder()
                .setVolumeId("any")
                .setTargetPath(target.toString())
                .build());
  }

  List<VolumeUsage> usage(Path target) {
    return node()
        .nodeGetVolumeStats(
            NodeGetVolumeStatsRequest.newBuilder()
                .setVolumeId("any")
                .setVolumePath(target.toString())
                .build())
        .getUsageList();
  }

  static void assertRefused(Status code, String cause, ThrowingCallable call) {
    assertThatThrownBy(call)
        .isInstanceOf(StatusRuntimeException.class)
        .hasMessageStartingWith(code.getCode() + ": ")
        .hasMessageContaining(cause);
  }

  @Override
  public void close() {
    channel.shutdownNow();
    var _ = loop.shutdownGracefully();
  }
}
