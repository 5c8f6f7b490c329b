package io.distfs.client.nio;

import io.distfs.client.path.Entry;
import io.distfs.rules.inode.Permission;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.fs.Attributes;
import io.distfs.shared.fs.ByteString;
import io.distfs.shared.fs.FileType;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystemException;
import java.nio.file.attribute.UserDefinedFileAttributeView;
import java.util.List;
import java.util.Objects;

/** The extended attributes of the namespace "user", without that prefix. Thread-safe; blocks. */
record UserView(DistfsPath path, boolean followsLinks) implements UserDefinedFileAttributeView {
  private static final String PREFIX = "user.";

  static boolean isUserAttribute(ByteString name) {
    return text(name).startsWith(PREFIX);
  }

  @Override
  public String name() {
    return "user";
  }

  @Override
  public List<String> list() throws IOException {
    return tree()
        .at(path, followsLinks, entry -> tree().vfs().listXattrs(readable(entry).inode()))
        .stream()
        .filter(UserView::isUserAttribute)
        .map(name -> text(name).substring(PREFIX.length()))
        .toList();
  }

  @Override
  public int size(String name) throws IOException {
    return value(name).length();
  }

  @Override
  public int read(String name, ByteBuffer destination) throws IOException {
    if (destination.isReadOnly()) {
      throw new IllegalArgumentException("the buffer is read-only");
    }
    ByteString value = value(name);
    if (value.length() > destination.remaining()) {
      throw new FileSystemException(
          path.toString(),
          null,
          "the attribute '%s' needs a buffer of %d bytes".formatted(name, value.length()));
    }
    destination.put(value.asBuffer());
    return value.length();
  }

  ByteString value(String name) throws IOException {
    ByteString full = qualified(name);
    return tree()
        .at(path, followsLinks, entry -> tree().vfs().getXattr(readable(entry).inode(), full));
  }

  @Override
  public int write(String name, ByteBuffer source) throws IOException {
    ByteString full = qualified(name);
    ByteString value = ByteString.copyOf(source.duplicate());
    tree()
        .change(
            path,
            followsLinks,
            entry ->
                tree()
                    .vfs()
                    .setXattr(writable(entry).inode(), full, value, 0, tree().credentials()));
    source.position(source.limit());
    return value.length();
  }

  @Override
  public void delete(String name) throws IOException {
    ByteString full = qualified(name);
    tree()
        .change(
            path,
            followsLinks,
            entry -> tree().vfs().removeXattr(writable(entry).inode(), full, tree().credentials()));
  }

  private Attributes readable(Entry entry) {
    if (entry.existing().type() == FileType.SYMLINK) {
      throw new FsException(Errno.ELOOP, "a symbolic link has no user attributes");
    }
    tree().permissions().require(entry.existing(), Permission.READ);
    return entry.existing();
  }

  /** The JDK's provider throws no AccessDeniedException for a file that it could open. */
  private Attributes writable(Entry entry) {
    Attributes inode = readable(entry);
    try {
      tree().permissions().requireXattrChange(inode);
    } catch (FsException e) {
      throw e.errno() == Errno.EACCES ? new FsException(Errno.EPERM, e.detail(), e) : e;
    }
    return inode;
  }

  private static ByteString qualified(String name) {
    return ByteString.of(PREFIX + Objects.requireNonNull(name));
  }

  private static String text(ByteString name) {
    return new String(name.toByteArray(), StandardCharsets.UTF_8);
  }

  private Tree tree() {
    return path.getFileSystem().tree();
  }
}
