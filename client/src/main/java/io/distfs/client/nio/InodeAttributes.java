package io.distfs.client.nio;

import io.distfs.shared.fs.Attributes;
import io.distfs.shared.fs.FileType;
import io.distfs.shared.fs.Timestamp;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.GroupPrincipal;
import java.nio.file.attribute.PosixFileAttributes;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.UserPrincipal;
import java.time.Instant;
import java.util.EnumSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** The attributes of an inode in the terms of the JDK. Immutable. */
record InodeAttributes(Attributes inode, DistfsFileSystem fileSystem)
    implements PosixFileAttributes {
  /** From the lowest bit of a mode to the highest. */
  private static final List<PosixFilePermission> BITS =
      List.of(PosixFilePermission.values()).reversed();

  static int modeOf(Set<?> permissions) {
    return permissions.stream()
        .mapToInt(each -> 1 << BITS.indexOf((PosixFilePermission) Objects.requireNonNull(each)))
        .sum();
  }

  @Override
  public Set<PosixFilePermission> permissions() {
    return IntStream.range(0, BITS.size())
        .filter(bit -> (inode.mode() >> bit & 1) != 0)
        .mapToObj(BITS::get)
        .collect(Collectors.toCollection(() -> EnumSet.noneOf(PosixFilePermission.class)));
  }

  @Override
  public UserPrincipal owner() {
    return fileSystem.getUserPrincipalLookupService().user(inode.uid());
  }

  @Override
  public GroupPrincipal group() {
    return fileSystem.getUserPrincipalLookupService().group(inode.gid());
  }

  @Override
  public FileTime lastModifiedTime() {
    return timeOf(inode.times().mtime());
  }

  @Override
  public FileTime lastAccessTime() {
    return timeOf(inode.times().atime());
  }

  @Override
  public FileTime creationTime() {
    return timeOf(inode.times().btime());
  }

  @Override
  public boolean isRegularFile() {
    return inode.type() == FileType.REGULAR;
  }

  @Override
  public boolean isDirectory() {
    return inode.type() == FileType.DIRECTORY;
  }

  @Override
  public boolean isSymbolicLink() {
    return inode.type() == FileType.SYMLINK;
  }

  @Override
  public boolean isOther() {
    return !isRegularFile() && !isDirectory() && !isSymbolicLink();
  }

  @Override
  public long size() {
    return inode.size();
  }

  @Override
  public Object fileKey() {
    return fileSystem.keyOf(inode);
  }

  private static FileTime timeOf(Timestamp time) {
    long seconds =
        Math.clamp(time.seconds(), Instant.MIN.getEpochSecond(), Instant.MAX.getEpochSecond());
    return FileTime.from(Instant.ofEpochSecond(seconds, time.nanos()));
  }
}
