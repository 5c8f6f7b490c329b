package io.distfs.integration.nemesis;

import io.distfs.client.access.AccessTimePolicy;
import io.distfs.client.machine.Machine;
import io.distfs.client.vfs.ClientSettings;
import io.distfs.client.vfs.DistfsClient;
import io.distfs.client.vfs.Vfs;
import io.distfs.integration.harness.DataServices;
import io.distfs.shared.cluster.HostPort;
import io.distfs.shared.fs.FileName;
import io.distfs.shared.fs.NewMode;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.setting.Setting;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/** A folder that the clients of one round have for themselves. Immutable. */
record Place(List<HostPort> servers, InodeId folder) {
  private static final int FOLDER_MODE = 0040755;
  private static final long BUFFER_BYTES = 16L << 20;

  /** As long as any call, though all servers may be away when a client connects. */
  private static final Duration SILENCE_MAX = ClientSettings.OPERATION_DEADLINE_DEFAULT;

  private static final Duration END_MAX = Duration.ofSeconds(5);

  Place {
    servers = List.copyOf(servers);
  }

  /** One that is not there yet. */
  static Place make(List<HostPort> servers, String name) {
    Place root = new Place(servers, InodeId.ROOT);
    Vfs session = root.connect("maker");
    try {
      NewMode mode = NewMode.of(FOLDER_MODE);
      FileName folder = FileName.of(name);
      return new Place(
          servers, session.makeNode(root.folder, folder, mode, 0, Client.ROOT).inode());
    } finally {
      session.close(END_MAX);
    }
  }

  /** Turns on everything that {@code distfs set} offers, but for schedules; codecs alternate. */
  void enableDataServices(long seed) {
    try (DataServices services = new DataServices(servers)) {
      services.set(
          folder,
          Map.of(
              Setting.COMPRESSION,
              1L + Math.floorMod(seed, 2),
              Setting.DEDUP,
              1L,
              Setting.TRASH,
              1L,
              Setting.QUOTA,
              1L << 40));
    }
  }

  /** A session that believes nothing for longer than a call. */
  Vfs connect(String client) {
    ClientSettings settings =
        new ClientSettings(
            servers,
            client,
            ClientSettings.OPERATION_DEADLINE_DEFAULT,
            Duration.ZERO,
            BUFFER_BYTES,
            BUFFER_BYTES,
            ClientSettings.READAHEAD_BYTES_MAX_DEFAULT,
            ClientSettings.WRITEBACK_AGE_DEFAULT,
            AccessTimePolicy.NONE,
            false,
            ClientSettings.SERVER_USER_DEFAULT);
    return DistfsClient.connect(settings.withMachine(machine(servers)), SILENCE_MAX, _ -> {});
  }

  /** The clients' host, with the key that the {@code distfs} command uses too. */
  static Machine machine(List<HostPort> servers) {
    return new Machine(Machine.usualKey(), servers, ClientSettings.SERVER_USER_DEFAULT);
  }
}
