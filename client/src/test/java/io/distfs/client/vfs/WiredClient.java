package io.distfs.client.vfs;

import io.distfs.client.block.RingPlacement;
import io.distfs.client.call.RpcServerCalls;
import io.distfs.client.call.ServerCalls;
import io.distfs.client.clock.ClientClock;
import io.distfs.shared.transport.Identity;
import io.distfs.shared.transport.NettyRpcClient;
import io.distfs.shared.transport.ServerTrust;
import java.util.function.UnaryOperator;

/** A client of real servers whose calls pass through the hands of a test. */
public final class WiredClient {
  private WiredClient() {}

  /** Connects over what the wire makes of the usual calls. */
  public static Vfs connect(ClientSettings settings, UnaryOperator<ServerCalls> wire) {
    var rpc = new NettyRpcClient(Identity.client(), ServerTrust.user(settings.serverUser()));
    return DistfsClient.connect(
        settings, wire.apply(new RpcServerCalls(rpc)), new RingPlacement(), ClientClock.system());
  }
}
