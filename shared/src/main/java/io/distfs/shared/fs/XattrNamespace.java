package io.distfs.shared.fs;

/** The namespaces of extended attributes whose access xattr(7) ties to the caller. */
public enum XattrNamespace {
  /** Read and written by the permissions of the inode. */
  USER("user."),
  /** Visible only to root. */
  TRUSTED("trusted.");

  @SuppressWarnings("ImmutableEnumChecker") // a ByteString never changes
  private final ByteString prefix;

  XattrNamespace(String prefix) {
    this.prefix = ByteString.of(prefix);
  }

  public boolean has(ByteString name) {
    return name.length() >= prefix.length() && name.slice(0, prefix.length()).equals(prefix);
  }
}
