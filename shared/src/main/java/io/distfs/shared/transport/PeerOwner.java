package io.distfs.shared.transport;

import io.distfs.shared.error.FsException;
import io.distfs.shared.libc.Accounts;
import io.netty.channel.ChannelHandlerContext;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Finds out whose account the other end of a connection is, and judges it. Thread-safe. */
final class PeerOwner {
  private static final Logger LOG = LoggerFactory.getLogger(PeerOwner.class);

  private final Judge judge;

  /** One looks at a time, as each reads of all connections: somebody may open them by thousands. */
  private final ReentrantLock looking = new ReentrantLock();

  PeerOwner(Judge judge) {
    this.judge = judge;
  }

  /** Which accounts are let through. */
  @FunctionalInterface
  interface Judge {
    /**
     * Why an account is refused; null if it is not. Root and this process's own are not asked for.
     *
     * @param uid whose the other end is
     * @param own whose this process is
     */
    @Nullable String refusal(int uid, int own);
  }

  /**
   * Finds out on a thread of its own, because that reads files, and tells on the event loop. What
   * is on another machine is let through.
   *
   * @param told gets why the other end is refused, or null if it is not
   */
  void judge(ChannelHandlerContext context, Consumer<@Nullable String> told) {
    InetSocketAddress there = (InetSocketAddress) context.channel().remoteAddress();
    InetSocketAddress here = (InetSocketAddress) context.channel().localAddress();
    Thread.ofVirtual()
        .name("distfs-owner-" + there)
        .start(
            () -> {
              looking.lock();
              try {
                if (context.channel().isActive()) { // else closed while others were looked at
                  String refusal = refusal(there, here);
                  context.executor().execute(() -> told.accept(refusal));
                }
              } catch (RejectedExecutionException e) {
                LOG.debug("this end closes, and with it the connection to {}", there, e);
              } finally {
                looking.unlock();
              }
            });
  }

  /** Why the other end is refused, or null. Reads files. */
  @Nullable String refusal(InetSocketAddress there, InetSocketAddress here) {
    try {
      Integer uid = SocketOwner.uid(there, here);
      if (uid == null) {
        boolean isLocal =
            there.getAddress().isLoopbackAddress() || here.getAddress().isLoopbackAddress();
        return isLocal ? "no process of this machine holds its other end" : null;
      }
      int own = Accounts.own();
      return uid == Accounts.ROOT || uid == own ? null : judge.refusal(uid, own);
    } catch (IOException | UncheckedIOException | FsException e) {
      return "cannot determine its owner: " + e;
    }
  }
}
