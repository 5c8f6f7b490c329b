package io.distfs.client.vfs;

import io.distfs.client.access.AccessTimePolicy;
import io.distfs.client.machine.Machine;
import io.distfs.client.meta.MetadataClient;
import io.distfs.shared.cluster.HostPort;
import io.distfs.shared.fs.Credentials;
import io.distfs.shared.fs.FileName;
import io.distfs.shared.fs.NewMode;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.libc.OpenFlags;
import io.distfs.shared.transport.PeerRpc;
import java.nio.file.Path;
import java.util.List;

/**
 * Internal: file I/O and plain requests in one session, for a command with a small heap. It takes
 * no leases, so every change is synchronous and the session ends soon after the process.
 * Thread-safe.
 */
public record ToolClient(Vfs vfs, MetadataClient metadata) implements AutoCloseable {
  private static final long CACHE_BYTES = 16 << 20;
  private static final long WRITE_BUFFER_BYTES = 32 << 20;
  private static final int READAHEAD_BYTES = 1 << 20;

  /** Connects, with the machine key in this file. */
  public static ToolClient connect(List<HostPort> servers, String name, Path key) {
    return of(
        DistfsClient.connect(
            settings(servers, name)
                .withMachine(new Machine(key, servers, ClientSettings.SERVER_USER_DEFAULT))));
  }

  /** Connects over a given transport, which it takes over. */
  public static ToolClient connectOver(PeerRpc rpc, List<HostPort> servers, String name) {
    return of(DistfsClient.connectOver(rpc, settings(servers, name)).vfs());
  }

  private static ClientSettings settings(List<HostPort> servers, String name) {
    return new ClientSettings(
        servers,
        name,
        ClientSettings.OPERATION_DEADLINE_DEFAULT,
        ClientSettings.CACHE_TIMEOUT_DEFAULT,
        CACHE_BYTES,
        WRITE_BUFFER_BYTES,
        READAHEAD_BYTES,
        ClientSettings.WRITEBACK_AGE_DEFAULT,
        AccessTimePolicy.NONE,
        false,
        ClientSettings.SERVER_USER_DEFAULT);
  }

  static ToolClient of(Vfs vfs) {
    return new ToolClient(vfs, ((DistfsVfs) vfs).metadata());
  }

  /** Opens a regular file as root. */
  public Vfs.OpenFile open(InodeId file, boolean writes) {
    return vfs.open(file, writes ? OpenFlags.O_WRONLY : OpenFlags.O_RDONLY, Credentials.ROOT);
  }

  /** Creates a regular file as root, and opens it for writing. EEXIST. */
  public Vfs.OpenFile create(InodeId directory, FileName name, int permissions) {
    return vfs.create(
        directory,
        name,
        NewMode.of(permissions),
        OpenFlags.O_WRONLY | OpenFlags.O_EXCL,
        Credentials.ROOT);
  }

  @Override
  public void close() {
    vfs.close();
  }
}
