package io.distfs.server.raft;

import com.alipay.sofa.jraft.core.NodeImpl;
import com.alipay.sofa.jraft.option.ReplicatorOptions;
import com.alipay.sofa.jraft.storage.LogManager;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.util.concurrent.locks.Lock;

/**
 * Keeps a purge of the log from overtaking the read of an entry for a follower. JRaft checks that
 * an entry is in the log, releases its lock, and stops the server if the entry is gone by the time
 * of the read. It has no hook there, so its replicators get a proxy of the log manager.
 */
final class ReplicatorReads {
  private ReplicatorReads() {}

  /** Applies to the replicators that a started node creates from now on. */
  static void guard(NodeImpl node, Lock againstPurges) {
    Object group = JRaftFields.get(node, "replicatorGroup", Object.class);
    ReplicatorOptions options = JRaftFields.get(group, "commonOptions", ReplicatorOptions.class);
    LogManager manager = options.getLogManager();
    InvocationHandler handler =
        (_, method, arguments) -> {
          boolean isRead = method.getName().equals("getEntry");
          if (isRead) {
            againstPurges.lock();
          }
          try {
            return method.invoke(manager, arguments);
          } catch (InvocationTargetException e) {
            throw e.getTargetException();
          } finally {
            if (isRead) {
              againstPurges.unlock();
            }
          }
        };
    options.setLogManager(
        (LogManager)
            Proxy.newProxyInstance(
                LogManager.class.getClassLoader(), new Class<?>[] {LogManager.class}, handler));
  }
}
