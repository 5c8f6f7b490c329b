package io.distfs.server.cluster;

import java.nio.file.Path;

/**
 * Where things lie in a server's data folder. Immutable.
 *
 * <pre>
 * server.json    which server of which cluster this is
 * cluster.json   the cluster map it began with
 * lock           locked by the process that uses the folder
 * raft/          the Raft log and its snapshots
 * meta/          the replicated state (RocksDB)
 * blocks/        the block files, maybe on a disk of their own
 * blocks.txt     which block files there must be
 * disks.json     the disks, once there are others than blocks/
 * runs.json      the runs of this server, which the progress marks of its disks name
 * predecessor.json the replaced server, whose disks are adopted
 * admin          the socket that takes what changes the cluster
 * local-secret   what clients of this machine prove that they can read
 * key.p12        by which other machines know this server; not there if only its own reaches it
 * neighbours.json the servers of other machines, until the state tells of them
 * endorsements.json other servers' signatures of its key
 * upgrade.json   when the next level begins
 * ended          why this folder must never be a server again
 * survived       ID of the cluster, if it kept its quorum although a server recovered it
 * reclaimed      up to where deletions are done for ever
 * scrub.json     how far the periodic scrub is
 * events.json    the history of the cluster's events
 * agreed         all servers of the cluster begin together, and this one had not voted then
 * began          this server may have voted: without raft/ and meta/ it must not begin again
 * next/          what is to take the places of these, while the folder is recovered
 * </pre>
 */
public record FolderLayout(Path root) {
  /** {@code server.json}. */
  public Path identity() {
    return root.resolve("server.json");
  }

  /** {@code cluster.json}. */
  public Path cluster() {
    return root.resolve("cluster.json");
  }

  /** {@code lock}. */
  public Path lock() {
    return root.resolve("lock");
  }

  /** {@code raft/}. */
  public Path raft() {
    return root.resolve("raft");
  }

  /** {@code meta/}. */
  public Path meta() {
    return root.resolve("meta");
  }

  /** {@code blocks/}. */
  public Path blocks() {
    return root.resolve("blocks");
  }

  /** {@code admin}. */
  public Path adminSocket() {
    return root.resolve("admin");
  }

  /** {@code key.p12}. */
  public Path key() {
    return root.resolve("key.p12");
  }

  /** {@code neighbours.json}. */
  public Path neighbours() {
    return root.resolve("neighbours.json");
  }

  /** {@code endorsements.json}. */
  public Path endorsements() {
    return root.resolve("endorsements.json");
  }

  /** {@code upgrade.json}. */
  public Path upgrade() {
    return root.resolve("upgrade.json");
  }

  /** {@code ended}. */
  public Path ended() {
    return root.resolve("ended");
  }

  /** {@code survived}. */
  Path survived() {
    return root.resolve("survived");
  }

  /** {@code agreed}. */
  public Path agreed() {
    return root.resolve("agreed");
  }

  /** {@code began}. */
  public Path began() {
    return root.resolve("began");
  }

  /** {@code blocks.txt}. */
  public Path blockRecord() {
    return root.resolve("blocks.txt");
  }

  /** {@code disks.json}. */
  public Path disks() {
    return root.resolve("disks.json");
  }

  /** {@code runs.json}. */
  public Path runs() {
    return root.resolve("runs.json");
  }

  /** {@code events.json}. */
  public Path events() {
    return root.resolve("events.json");
  }

  /** {@code predecessor.json}. */
  public Path predecessor() {
    return root.resolve("predecessor.json");
  }

  /** {@code scrub.json}. */
  public Path scrub() {
    return root.resolve("scrub.json");
  }

  /** {@code reclaimed}. */
  public Path reclaimed() {
    return root.resolve("reclaimed");
  }
}
