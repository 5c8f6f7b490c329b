package io.distfs.server.block.format;

/**
 * How a block file was left. Immutable.
 *
 * @param clean no slot has changed since the bitmap and the list were written
 * @param bitmapChecksum CRC32C of the bitmap then
 * @param nextSequence a sequence greater than any the store has used
 * @param listBytes length of the {@link BlockList}; 0 if there is none, as older versions write
 * @param listChecksum CRC32C of the list
 */
public record FileState(
    boolean clean, int bitmapChecksum, long nextSequence, int listBytes, int listChecksum) {
  /** In use, or left by a crash: the bitmap is only a hint. */
  public static final FileState IN_USE = new FileState(false, 0, 0);

  /** Without a list. */
  public FileState(boolean clean, int bitmapChecksum, long nextSequence) {
    this(clean, bitmapChecksum, nextSequence, 0, 0);
  }
}
