package io.distfs.client.backup;

/** Follows a command, on the command's thread. */
public interface BackupListener {
  /** Called often, with the totals so far. */
  void progress(long files, long bytes);

  /** Something that the user should know, but that loses no file. On any thread. */
  void notice(String message);

  /** A file that cannot be restored, or a description in parentheses where names are lost. */
  void lost(String path);

  /** A file that could not be read from the source, or not be created in the target. */
  void omitted(String path, String cause);

  /** What {@link #progress} will reach, if that is known. */
  default void total(long files, long bytes) {}
}
