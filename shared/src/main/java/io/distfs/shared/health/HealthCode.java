package io.distfs.shared.health;

/** What can be wrong with a cluster. Alerts depend on the names, so none is ever renamed. */
public enum HealthCode {
  NO_LEADER(
      Severity.CRITICAL,
      "start a majority of the voters; if they are lost, see 'distfs-server recover'"),
  BLOCKS_LOST(
      Severity.CRITICAL, "bring back a server that had them; 'distfs verify' names the files"),
  BLOCKS_LAST_COPY(Severity.CRITICAL, "stop no server until more are made"),
  BLOCKS_DEGRADED(Severity.WARNING, "wait for the repair; 'distfs heal' runs it at once"),
  BLOCKS_UNCOUNTED(Severity.WARNING, "wait, and stop no server meanwhile"),
  BLOCKS_IN_ONE_DOMAIN(Severity.WARNING, "free space or add a server in another failure domain"),
  REPAIR_STALLED(Severity.WARNING, "start or add a server, or free space"),
  SERVER_DOWN(Severity.WARNING, "start it, or replace it with 'distfs-server join --replace'"),
  QUORUM_AT_RISK(Severity.WARNING, "start the voters that are down, and stop no other"),
  SERVER_STARTING(Severity.WARNING, "wait; other replicas serve its blocks"),
  SPACE_LOW(Severity.WARNING, "remove files, or add capacity"),
  SPACE_FULL(Severity.CRITICAL, "remove files, or add capacity"),
  TRASH_PURGED_EARLY(Severity.WARNING, "add capacity, or keep the trash for fewer days"),
  QUOTA_NEAR_LIMIT(Severity.WARNING, "remove files, or raise the limit; see 'distfs quota list'"),
  METADATA_DAMAGED(
      Severity.CRITICAL,
      "it rebuilds from another server, if there is one; otherwise see docs/operations/recovery.md"),
  METADATA_DISK_LOW(
      Severity.WARNING, "free space on that disk, or grow it; small files are stored there"),
  METADATA_DISK_FULL(Severity.CRITICAL, "free space on the disk of its data directory"),
  INLINE_DATA_FULL(
      Severity.WARNING,
      "lower pack-inline-above, or remove small files; until then new ones go to blocks"),
  CLASS_STALLED(
      Severity.WARNING, "the data stays as it is; remove the cause, or set another class"),
  STORE_UNAVAILABLE(
      Severity.CRITICAL,
      "check the store and the network, or correct it with 'distfs stores update'"),
  CLUSTER_BEHIND_STORE(
      Severity.CRITICAL,
      "go back to the newest metadata, or give it up with 'distfs stores resume'"),
  BACKUP_OVERDUE(
      Severity.WARNING,
      "remove the cause, which 'distfs status' and the leader's log show; the schedule then catches up"),
  BACKUP_DAMAGED(
      Severity.WARNING,
      "'distfs backup verify' names the files; once a later backup is complete, delete this one"),
  BACKUP_STORE_UNAVAILABLE(
      Severity.WARNING,
      "check the store and the network, or correct it with 'distfs stores update'"),
  DISK_ERRORS(
      Severity.WARNING,
      "check the server's log, dmesg and smartctl; replace the disk if errors recur"),
  DISK_MISSING(
      Severity.WARNING,
      "mount it; if it is lost, run 'distfs heal --wait' and 'distfs disks forget'"),
  DISK_FAILING(
      Severity.WARNING,
      "check dmesg and smartctl; to replace it, run 'distfs heal --wait' and 'distfs disks forget'"),
  DISK_SLOW(Severity.WARNING, "check the disk and what else uses it, or replace it"),
  SERVER_SLOW(Severity.WARNING, "check its network, CPU load and memory"),
  MOUNT_UNRESPONSIVE(
      Severity.WARNING, "check its host, or run 'distfs mounts evict' with its session"),
  CLOCK_SKEW(Severity.WARNING, "run NTP on all servers"),
  UPGRADE_PENDING(
      Severity.WARNING, "install one version on all servers, then run 'distfs upgrade'"),
  SCRUB_OVERDUE(Severity.WARNING, "run 'distfs scrub', or raise scrub-period"),
  DOMAIN_AT_RISK(
      Severity.WARNING,
      "spread the servers so that every failure domain has fewer than half of the voters"),
  MAINTENANCE_FAILED(Severity.WARNING, "see the leader's log");

  private final Severity severity;
  private final String remedy;

  HealthCode(Severity severity, String remedy) {
    this.severity = severity;
    this.remedy = remedy;
  }

  /** The same for every finding of this code. */
  public Severity severity() {
    return severity;
  }

  HealthCheck finding(String message) {
    return new HealthCheck(name(), severity, message, remedy);
  }
}
