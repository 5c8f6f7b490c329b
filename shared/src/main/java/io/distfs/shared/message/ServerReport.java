package io.distfs.shared.message;

import io.distfs.shared.Supported;
import io.distfs.shared.cluster.HostPort;
import io.distfs.shared.id.ServerId;
import org.jspecify.annotations.Nullable;

/**
 * A server tells the leader of itself, about once a second.
 *
 * @param totalBytes capacity for blocks
 * @param usedBytes of it that hold blocks
 * @param blocks number of blocks
 * @param appliedIndex the last log entry it has applied
 * @param reclaimedUpTo it has deleted its blocks queued for deletion up to this sequence
 * @param diskFull whether its disk has no room for more metadata
 * @param program what it runs
 * @param sum of its state when that was last summed up, or null
 * @param opening whether it still opens its block files: what it says of blocks does not count yet
 * @param key by which other machines are to know it; null if only its own reaches it
 * @param here where its own machine reaches it; null if it does not say
 * @param sessionMillis how long it is to keep a silent session; 0 if it does not say
 * @param store what repair needs to know of its blocks; null if the report has none
 */
@Supported
public record ServerReport(
    ServerId server,
    long totalBytes,
    long usedBytes,
    long blocks,
    long appliedIndex,
    long reclaimedUpTo,
    boolean diskFull,
    Program program,
    @Nullable StateSum sum,
    boolean opening,
    AccessChange.@Nullable AddServer key,
    @Nullable HostPort here,
    long sessionMillis,
    @Nullable StoreReport store) {
  /** As servers without self-healing report. */
  public ServerReport(
      ServerId server,
      long totalBytes,
      long usedBytes,
      long blocks,
      long appliedIndex,
      long reclaimedUpTo,
      boolean diskFull,
      Program program,
      @Nullable StateSum sum,
      boolean opening,
      AccessChange.@Nullable AddServer key,
      @Nullable HostPort here,
      long sessionMillis) {
    this(
        server,
        totalBytes,
        usedBytes,
        blocks,
        appliedIndex,
        reclaimedUpTo,
        diskFull,
        program,
        sum,
        opening,
        key,
        here,
        sessionMillis,
        null);
  }

  /** As servers of the first version report. */
  public ServerReport(
      ServerId server,
      long totalBytes,
      long usedBytes,
      long blocks,
      long appliedIndex,
      long reclaimedUpTo,
      boolean diskFull) {
    this(
        server,
        totalBytes,
        usedBytes,
        blocks,
        appliedIndex,
        reclaimedUpTo,
        diskFull,
        Program.FIRST,
        null,
        false,
        null,
        null,
        0);
  }

  /** The same with what servers have told since there are levels. */
  public ServerReport withProgram(Program running, @Nullable StateSum lastSum) {
    return with(running, lastSum, opening, key, here, sessionMillis);
  }

  /** The same of a server that still opens its block files, or does not. */
  public ServerReport withOpening(boolean stillOpening) {
    return with(program, sum, stillOpening, key, here, sessionMillis);
  }

  /** The same of a server that has a key. */
  public ServerReport withKey(AccessChange.@Nullable AddServer own) {
    return with(program, sum, opening, own, here, sessionMillis);
  }

  /** The same of a server that says where its own machine reaches it. */
  public ServerReport withPlace(@Nullable HostPort own) {
    return with(program, sum, opening, key, own, sessionMillis);
  }

  /** The same of a server that says how long it is to keep a silent session. */
  public ServerReport withSession(long millis) {
    return with(program, sum, opening, key, here, millis);
  }

  /** The same with what repair needs to know. */
  public ServerReport withStore(@Nullable StoreReport own) {
    return new ServerReport(
        server,
        totalBytes,
        usedBytes,
        blocks,
        appliedIndex,
        reclaimedUpTo,
        diskFull,
        program,
        sum,
        opening,
        key,
        here,
        sessionMillis,
        own);
  }

  private ServerReport with(
      Program running,
      @Nullable StateSum lastSum,
      boolean stillOpening,
      AccessChange.@Nullable AddServer ownKey,
      @Nullable HostPort ownPlace,
      long millis) {
    return new ServerReport(
        server,
        totalBytes,
        usedBytes,
        blocks,
        appliedIndex,
        reclaimedUpTo,
        diskFull,
        running,
        lastSum,
        stillOpening,
        ownKey,
        ownPlace,
        millis,
        store);
  }
}
