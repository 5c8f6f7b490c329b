package io.distfs.integration.nemesis;

import io.distfs.integration.harness.ConstantMaintenance;
import io.distfs.integration.harness.DataServices;
import io.distfs.shared.error.FsException;
import io.distfs.shared.fs.StorageClass;
import io.distfs.shared.maintenance.Operation;
import io.distfs.shared.setting.Setting;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;

/** Has all data of a round packed, coded and brought back, again and again. */
record ClassChanger(Place place, List<Path> dataDirectories) {
  private static final List<StorageClass> CLASSES =
      List.of(new StorageClass.Coded(2, 1), StorageClass.REPLICAS);
  private static final long REST_NANOS = TimeUnit.SECONDS.toNanos(3);

  void changeUntil(AtomicBoolean over) {
    try (var migration = new ConstantMaintenance(Operation.MIGRATE_NOW, dataDirectories)) {
      for (int turn = 0; !over.get(); turn++) {
        try (DataServices services = new DataServices(place.servers())) {
          services.set(
              place.folder(),
              Map.of(Setting.CLASS, CLASSES.get(turn % CLASSES.size()).number(), Setting.PACK, 1L));
        } catch (FsException e) {
          System.out.println("a fault has kept the class as it was: " + e.detail());
        }
        LockSupport.parkNanos(REST_NANOS);
      }
      System.out.printf(
          "the migrations that ended have packed %d files and moved %d bytes%n",
          migration.total("filesPacked"), migration.total("bytesMoved"));
    }
  }
}
