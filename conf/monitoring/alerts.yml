# Prometheus alert rules. Scrape all servers of a cluster in one job whose name begins with "distfs".
# Mounts that are scraped belong in a job with another name.
# Cluster metrics move with the leader, so the rules aggregate by job.
groups:
  - name: distfs
    rules:
      - alert: DistfsNoLeader
        expr: >
          max by (job) (distfs_raft_is_leader) == 0 unless min by (job) (distfs_health_check{code="NO_LEADER"}) == 0
          or max by (job) (up{job=~"distfs.*"}) == 0
        for: 30s
        labels: {severity: critical}
        annotations:
          summary: "The cluster has no leader, or none of its servers responds"
          description: "Run 'distfs health'; start a majority of the servers; if they are lost, see 'distfs-server recover'."
      - alert: DistfsBlocksLost
        expr: max by (job) (distfs_health_check{code="BLOCKS_LOST"}) == 1
        for: 0s
        labels: {severity: critical}
        annotations:
          summary: "Blocks have no intact replica"
          description: "Run 'distfs health'; bring back a server that had them; 'distfs verify' names the files."
      - alert: DistfsBlocksLastCopy
        expr: max by (job) (distfs_health_check{code="BLOCKS_LAST_COPY"}) == 1
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "Blocks are down to one replica"
          description: "Run 'distfs health'; stop no server until more are made."
      - alert: DistfsBlocksDegraded
        expr: max by (job) (distfs_health_check{code="BLOCKS_DEGRADED"}) == 1
        for: 30m
        labels: {severity: warning}
        annotations:
          summary: "Blocks are under-replicated"
          description: "Run 'distfs health'; wait for the repair; 'distfs heal' runs it at once."
      - alert: DistfsBlocksUncounted
        expr: max by (job) (distfs_health_check{code="BLOCKS_UNCOUNTED"}) == 1
        for: 30m
        labels: {severity: warning}
        annotations:
          summary: "The leader has not counted the replicas yet"
          description: "Run 'distfs health'; wait, and stop no server meanwhile."
      - alert: DistfsBlocksInOneDomain
        expr: max by (job) (distfs_health_check{code="BLOCKS_IN_ONE_DOMAIN"}) == 1
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "Blocks have all their replicas in one failure domain"
          description: "Run 'distfs health'; free space or add a server in another failure domain."
      - alert: DistfsRepairStalled
        expr: max by (job) (distfs_health_check{code="REPAIR_STALLED"}) == 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "The repair has no target, or made no progress for a minute"
          description: "Run 'distfs health'; start or add a server, or free space."
      - alert: DistfsServerDown
        expr: max by (job) (distfs_health_check{code="SERVER_DOWN"}) == 1
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: 'A server has not reported for 5 s{{ range printf "distfs_server_up{job=%q} == 0" $labels.job | query }}; server {{ .Labels.server }} on {{ .Labels.host }}{{ end }}'
          description: "Run 'distfs health'; start it, or replace it with 'distfs-server join --replace'."
      - alert: DistfsServerStarting
        expr: max by (job) (distfs_health_check{code="SERVER_STARTING"}) == 1
        for: 30m
        labels: {severity: warning}
        annotations:
          summary: "A server is loading its block tables"
          description: "Run 'distfs health'; wait; other replicas serve its blocks."
      - alert: DistfsSpaceLow
        expr: max by (job) (distfs_health_check{code="SPACE_LOW"}) == 1
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "Less than 15 % of the filesystem is free"
          description: "Run 'distfs health'; remove files, or add capacity."
      - alert: DistfsSpaceFull
        expr: max by (job) (distfs_health_check{code="SPACE_FULL"}) == 1
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "Less than 2 % of the filesystem is free"
          description: "Run 'distfs health'; remove files, or add capacity."
      - alert: DistfsMetadataDamaged
        expr: max by (job) (distfs_health_check{code="METADATA_DAMAGED"}) == 1
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "A server's metadata is damaged"
          description: "Run 'distfs health'; it rebuilds from another server, if there is one; otherwise see docs/operations/recovery.md."
      - alert: DistfsMetadataDiskLow
        expr: max by (job) (distfs_health_check{code="METADATA_DISK_LOW"}) == 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "The disk of a server's data directory is filling up"
          description: "Run 'distfs health'; free space on that disk, or grow it; small files are stored there."
      - alert: DistfsTrashPurgedEarly
        expr: max by (job) (distfs_health_check{code="TRASH_PURGED_EARLY"}) == 1
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "The trash was purged before its time, for lack of space"
          description: "Run 'distfs health'; add capacity, or keep the trash for fewer days."
      - alert: DistfsQuotaNearLimit
        expr: max by (job) (distfs_health_check{code="QUOTA_NEAR_LIMIT"}) == 1
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "A quota is near its limit"
          description: "Run 'distfs health'; remove files, or raise the limit; see 'distfs quota list'."
      - alert: DistfsInlineDataFull
        expr: max by (job) (distfs_health_check{code="INLINE_DATA_FULL"}) == 1
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "Small files have filled their share of the metadata"
          description: "Run 'distfs health'; lower pack-inline-above, or remove small files; until then new ones go to blocks."
      - alert: DistfsClassStalled
        expr: max by (job) (distfs_health_check{code="CLASS_STALLED"}) == 1
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "Cold data cannot move to its storage class"
          description: "Run 'distfs health'; the data stays as it is; remove the cause, or set another class."
      - alert: DistfsStoreUnavailable
        expr: max by (job) (distfs_health_check{code="STORE_UNAVAILABLE"}) == 1
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "An object store is unreachable, or rejects the credentials"
          description: "Run 'distfs health'; check the store and the network, or correct it with 'distfs stores update'."
      - alert: DistfsClusterBehindStore
        expr: max by (job) (distfs_health_check{code="CLUSTER_BEHIND_STORE"}) == 1
        for: 0s
        labels: {severity: critical}
        annotations:
          summary: "An object store was used with newer metadata than the cluster has"
          description: "Run 'distfs health'; go back to the newest metadata, or give it up with 'distfs stores resume'."
      - alert: DistfsBackupOverdue
        expr: max by (job) (distfs_health_check{code="BACKUP_OVERDUE"}) == 1
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "A scheduled backup is late or keeps failing"
          description: "Run 'distfs health'; remove the cause, which 'distfs status' and the leader's log show; the schedule then catches up."
      - alert: DistfsBackupDamaged
        expr: max by (job) (distfs_health_check{code="BACKUP_DAMAGED"}) == 1
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "A backup is damaged, or lacks files"
          description: "Run 'distfs health'; 'distfs backup verify' names the files; once a later backup is complete, delete this one."
      - alert: DistfsBackupStoreUnavailable
        expr: max by (job) (distfs_health_check{code="BACKUP_STORE_UNAVAILABLE"}) == 1
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "A store that holds only backups is unreachable, or rejects the credentials"
          description: "Run 'distfs health'; check the store and the network, or correct it with 'distfs stores update'."
      - alert: DistfsMetadataDiskFull
        expr: max by (job) (distfs_health_check{code="METADATA_DISK_FULL"}) == 1
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "The disk of a server's data directory is full"
          description: "Run 'distfs health'; free space on the disk of its data directory."
      - alert: DistfsDiskErrors
        expr: max by (job) (distfs_health_check{code="DISK_ERRORS"}) == 1
        for: 0s
        labels: {severity: warning}
        annotations:
          summary: "A server had an I/O or checksum error in the last hour"
          description: "Run 'distfs health'; check the server's log, dmesg and smartctl; replace the disk if errors recur."
      - alert: DistfsDiskMissing
        expr: max by (job) (distfs_health_check{code="DISK_MISSING"}) == 1
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "A server cannot find or open one of its disks"
          description: "Run 'distfs disks'; mount it, or if it is lost run 'distfs heal --wait' and 'distfs disks forget'."
      - alert: DistfsDiskFailing
        expr: max by (job) (distfs_health_check{code="DISK_FAILING"}) == 1
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "A disk hangs or has repeated I/O errors"
          description: "Run 'distfs disks'; check dmesg and smartctl, and replace it."
      - alert: DistfsDiskSlow
        expr: max by (job) (distfs_health_check{code="DISK_SLOW"}) == 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: 'A disk is slow{{ range printf "distfs_server_slow{job=%q} == 1" $labels.job | query }}; server {{ .Labels.server }} on {{ .Labels.host }}{{ end }}'
          description: "Run 'distfs health'; check the disk and what else uses it, or replace it."
      - alert: DistfsServerSlow
        expr: max by (job) (distfs_health_check{code="SERVER_SLOW"}) == 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: 'A server responds far more slowly than its peers{{ range printf "distfs_server_slow{job=%q} == 1" $labels.job | query }}; server {{ .Labels.server }} on {{ .Labels.host }}{{ end }}'
          description: "Run 'distfs health'; check its network, CPU load and memory."
      - alert: DistfsMountUnresponsive
        expr: max by (job) (distfs_health_check{code="MOUNT_UNRESPONSIVE"}) == 1
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "A mount that holds leases does not respond"
          description: "Run 'distfs health'; check its host, or run 'distfs mounts evict' with its session."
      - alert: DistfsClockSkew
        expr: max by (job) (distfs_health_check{code="CLOCK_SKEW"}) == 1
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "A server's clock differs from the leader's by over 2 s"
          description: "Run 'distfs health'; run NTP on all servers."
      - alert: DistfsUpgradePending
        expr: max by (job) (distfs_health_check{code="UPGRADE_PENDING"}) == 1
        for: 1d
        labels: {severity: warning}
        annotations:
          summary: "Servers differ in version, or support a feature level that is not scheduled"
          description: "Run 'distfs health'; install one version on all servers, then run 'distfs upgrade'."
      - alert: DistfsScrubOverdue
        expr: max by (job) (distfs_health_check{code="SCRUB_OVERDUE"}) == 1
        for: 1h
        labels: {severity: warning}
        annotations:
          summary: "A server's scrub has outlasted its period"
          description: "Run 'distfs health'; run 'distfs scrub', or raise scrub-period."
      - alert: DistfsQuorumAtRisk
        expr: max by (job) (distfs_health_check{code="QUORUM_AT_RISK"}) == 1
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "The next failure of a voter stops the cluster"
          description: "Run 'distfs health'; start the voters that are down, and stop no other."
      - alert: DistfsDomainAtRisk
        expr: max by (job) (distfs_health_check{code="DOMAIN_AT_RISK"}) == 1
        for: 1h
        labels: {severity: warning}
        annotations:
          summary: "One failure domain holds at least half of the voters"
          description: "Run 'distfs health'; spread the servers so that every failure domain has fewer than half of the voters."
      - alert: DistfsMaintenanceFailed
        expr: max by (job) (distfs_health_check{code="MAINTENANCE_FAILED"}) == 1
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "Other background work cannot proceed"
          description: "Run 'distfs health'; see the leader's log."
      - alert: DistfsTargetDown
        expr: up{job=~"distfs.*"} == 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} cannot be scraped"
          description: "Check the process and its http setting."
      - alert: DistfsLeaderNotScraped
        expr: max by (job) (distfs_raft_is_leader) == 0 and min by (job) (distfs_health_check{code="NO_LEADER"}) == 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "The leader is not scraped, so no other health alert can fire"
          description: "Add every server to the job, and check the leader's http setting."
      - alert: DistfsFrequentElections
        expr: max by (job) (changes(distfs_raft_term[15m])) > 4
        for: 0s
        labels: {severity: warning}
        annotations:
          summary: "The leader changes often"
          description: "Check the servers' logs, network and load."
      - alert: DistfsSlowCommits
        expr: histogram_quantile(0.99, sum by (job, le) (rate(distfs_commit_duration_seconds_bucket[5m]))) > 0.5
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "One commit in a hundred takes over 0.5 s"
          description: "Compare distfs_wal_fsync_duration_seconds of the servers."
      - alert: DistfsFullWithinADay
        expr: predict_linear(max by (job) (distfs_filesystem_free_bytes)[6h:5m], 86400) < 0
        for: 1h
        labels: {severity: warning}
        annotations:
          summary: "The filesystem will be full within a day"
          description: "Remove files, or add capacity."
      - alert: DistfsLostChanges
        expr: increase(distfs_mount_lost_changes_total[1h]) > 0 or increase(distfs_session_lost_changes_total[1h]) > 0
        for: 0s
        labels: {severity: critical}
        annotations:
          summary: "A mount could not save changes"
          description: "The mount's log names the files."
