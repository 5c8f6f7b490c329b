package io.distfs.client.nio;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.GroupPrincipal;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.UserPrincipal;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;

/** Attributes by names such as "posix:permissions". Stateless; blocks. */
final class NamedAttributes {
  static final Set<String> VIEWS = Set.of("basic", "owner", "posix", "user");

  private static final Map<String, Function<InodeAttributes, Object>> BASIC =
      Map.of(
          "size", InodeAttributes::size,
          "lastModifiedTime", InodeAttributes::lastModifiedTime,
          "lastAccessTime", InodeAttributes::lastAccessTime,
          "creationTime", InodeAttributes::creationTime,
          "isRegularFile", InodeAttributes::isRegularFile,
          "isDirectory", InodeAttributes::isDirectory,
          "isSymbolicLink", InodeAttributes::isSymbolicLink,
          "isOther", InodeAttributes::isOther,
          "fileKey", InodeAttributes::fileKey);

  private NamedAttributes() {}

  private record Name(String view, String attribute) {
    static Name parse(String text) {
      int colon = text.indexOf(':');
      Name name =
          new Name(colon < 0 ? "basic" : text.substring(0, colon), text.substring(colon + 1));
      if (name.attribute.isEmpty()) {
        throw new IllegalArgumentException("'" + text + "' names no attribute");
      }
      if (!VIEWS.contains(name.view)) {
        throw new UnsupportedOperationException("the view '" + name.view + "' is not available");
      }
      return name;
    }
  }

  static Map<String, Object> read(DistfsPath path, String attributes, boolean followsLinks)
      throws IOException {
    Name name = Name.parse(attributes);
    List<String> wanted = List.of(name.attribute.split(",", -1));
    Map<String, Object> values = new HashMap<>();
    if (name.view.equals("user")) {
      UserView view = new UserView(path, followsLinks);
      for (String each : wanted.contains("*") ? view.list() : wanted) {
        values.put(each, view.value(each).toByteArray());
      }
      return values;
    }
    Map<String, Function<InodeAttributes, Object>> readers = readers(name.view);
    wanted.stream()
        .filter(each -> !each.equals("*"))
        .forEach(each -> requireIn(readers, name.view, each));
    InodeAttributes inode = new PosixView(name.view, path, followsLinks).readAttributes();
    readers.forEach(
        (each, reader) -> {
          if (wanted.contains("*") || wanted.contains(each)) {
            values.put(each, reader.apply(inode));
          }
        });
    return values;
  }

  @SuppressWarnings("unchecked") // setPermissions checks each element
  static void write(DistfsPath path, String attribute, Object value, boolean followsLinks)
      throws IOException {
    Name name = Name.parse(attribute);
    if (name.view.equals("user")) {
      int _ =
          new UserView(path, followsLinks)
              .write(
                  name.attribute,
                  value instanceof byte[] bytes ? ByteBuffer.wrap(bytes) : (ByteBuffer) value);
      return;
    }
    requireIn(readers(name.view), name.view, name.attribute);
    PosixView view = new PosixView(name.view, path, followsLinks);
    switch (name.attribute) {
      case "lastModifiedTime" -> view.setTimes((FileTime) value, null, null);
      case "lastAccessTime" -> view.setTimes(null, (FileTime) value, null);
      case "creationTime" -> view.setTimes(null, null, (FileTime) value);
      case "permissions" -> view.setPermissions((Set<PosixFilePermission>) value);
      case "owner" -> view.setOwner((UserPrincipal) value);
      case "group" -> view.setGroup((GroupPrincipal) value);
      default -> throw new IllegalArgumentException("'" + attribute + "' cannot be set");
    }
  }

  private static Map<String, Function<InodeAttributes, Object>> readers(String view) {
    Map<String, Function<InodeAttributes, Object>> readers =
        new HashMap<>(view.equals("owner") ? Map.of() : BASIC);
    if (!view.equals("basic")) {
      readers.put("owner", InodeAttributes::owner);
    }
    if (view.equals("posix")) {
      readers.put("group", InodeAttributes::group);
      readers.put("permissions", InodeAttributes::permissions);
    }
    return readers;
  }

  private static void requireIn(Map<String, ?> known, String view, String attribute) {
    if (!known.containsKey(attribute)) {
      throw new IllegalArgumentException(
          "the view '" + view + "' has no attribute '" + attribute + "'");
    }
  }
}
