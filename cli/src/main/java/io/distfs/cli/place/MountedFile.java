package io.distfs.cli.place;

import static java.util.Objects.requireNonNull;

import io.distfs.client.admin.AdminClient.FileLayout;
import io.distfs.shared.fs.Attributes;
import io.distfs.shared.fs.BlockInfo;
import io.distfs.shared.fs.FileMap;
import io.distfs.shared.fs.Segment;
import io.distfs.shared.fs.Timestamp;
import io.distfs.shared.id.BlockId;
import io.distfs.shared.wire.LayoutAttribute;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.UserDefinedFileAttributeView;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * What a mount itself tells of a file, the place of its bytes to whoever may read it. Stateless.
 */
public final class MountedFile {

  /** The kernel's limit of a value. */
  private static final int VALUE_BYTES_MAX = 64 << 10;

  private MountedFile() {}

  /** Where a file lies; nothing if the mount does not tell. */
  public static Optional<FileLayout> layout(Path path) throws IOException {
    if (!Files.isRegularFile(path, LinkOption.NOFOLLOW_LINKS)) {
      return Optional.of(new FileLayout(withoutContent(path), List.of(), Map.of()));
    }
    UserDefinedFileAttributeView view =
        Files.getFileAttributeView(
            path, UserDefinedFileAttributeView.class, LinkOption.NOFOLLOW_LINKS);
    FileMap map;
    try {
      map = ask(view, LayoutAttribute.LOCATED_PREFIX + 0);
    } catch (AccessDeniedException e) {
      throw e;
    } catch (FileSystemException e) {
      return Optional.empty(); // the servers are asked, and say what is wrong
    }
    List<Segment> segments = new ArrayList<>(map.segments());
    Map<BlockId, BlockInfo> blocks = new LinkedHashMap<>();
    map.blocks().forEach(block -> blocks.put(block.block(), block));
    long at = map.end();
    while (at < map.attributes().size() && at > 0) {
      FileMap next = ask(view, LayoutAttribute.LOCATED_PREFIX + at);
      segments.addAll(next.segments());
      next.blocks().forEach(block -> blocks.put(block.block(), block));
      at = next.end() > at ? next.end() : Long.MAX_VALUE;
    }
    return Optional.of(new FileLayout(map.attributes(), List.copyOf(segments), Map.copyOf(blocks)));
  }

  /** A folder, link or device has no more to tell than stat(2) does. */
  private static Attributes withoutContent(Path path) throws IOException {
    Map<String, Object> stat = Files.readAttributes(path, "unix:*", LinkOption.NOFOLLOW_LINKS);
    return new Attributes(
        MountServices.inode(path),
        (int) number(stat, "mode"),
        (int) number(stat, "nlink"),
        (int) number(stat, "uid"),
        (int) number(stat, "gid"),
        number(stat, "rdev"),
        number(stat, "size"),
        Attributes.Content.NONE,
        new Attributes.Times(
            time(stat, "lastAccessTime"),
            time(stat, "lastModifiedTime"),
            time(stat, "ctime"),
            time(stat, "creationTime")),
        0);
  }

  private static long number(Map<String, Object> stat, String name) {
    return ((Number) requireNonNull(stat.get(name))).longValue();
  }

  private static Timestamp time(Map<String, Object> stat, String name) {
    Instant instant = ((FileTime) requireNonNull(stat.get(name))).toInstant();
    return new Timestamp(instant.getEpochSecond(), instant.getNano());
  }

  private static FileMap ask(UserDefinedFileAttributeView view, String name) throws IOException {
    ByteBuffer value = ByteBuffer.allocate(VALUE_BYTES_MAX);
    int length = view.read(name.substring("user.".length()), value); // Java adds the namespace

    byte[] bytes = new byte[length];
    value.flip().get(bytes);
    return LayoutAttribute.decode(bytes);
  }
}
