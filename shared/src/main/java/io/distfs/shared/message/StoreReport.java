package io.distfs.shared.message;

import io.distfs.shared.Supported;

/**
 * The part of a server's report that repair needs. Internal.
 *
 * @param epoch of the map that the server had applied before it counted uploads and blocks
 * @param domain its configured failure domain; empty for none
 * @param inventoried whether it has compared its blocks with the block table since it started
 * @param uploads blocks that it is receiving
 * @param uncommittedBlock the ID of a stored block that its writer has yet to commit; 0 if it knows
 *     none
 * @param lacksDisk whether a disk is missing or failing, so that its space is not in the report
 * @param repairCopies how many copies its disks take at once beside clients
 */
@Supported
public record StoreReport(
    long epoch,
    String domain,
    boolean inventoried,
    int uploads,
    long uncommittedBlock,
    boolean lacksDisk,
    int repairCopies) {
  /** For one repair copy at a time. */
  public StoreReport(
      long epoch,
      String domain,
      boolean inventoried,
      int uploads,
      long uncommittedBlock,
      boolean lacksDisk) {
    this(epoch, domain, inventoried, uploads, uncommittedBlock, lacksDisk, 1);
  }

  /** With all disks in service. */
  public StoreReport(
      long epoch, String domain, boolean inventoried, int uploads, long uncommittedBlock) {
    this(epoch, domain, inventoried, uploads, uncommittedBlock, false);
  }

  /** The same of a server that lacks a disk. */
  public StoreReport lackingDisk() {
    return new StoreReport(
        epoch, domain, inventoried, uploads, uncommittedBlock, true, repairCopies);
  }
}
