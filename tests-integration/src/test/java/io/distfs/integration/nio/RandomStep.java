package io.distfs.integration.nio;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.CopyOption;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFileAttributes;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.nio.file.attribute.UserDefinedFileAttributeView;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;

/**
 * One operation below a base directory. Two steps of the same seed do the same. A ".." only ever
 * follows a name, and links have none, so no step leaves the base.
 */
final class RandomStep {
  static final int SLOTS = 3;
  private static final List<String> NAMES = List.of("a", "b", "c", "d %41");
  private static final List<String> MODES =
      List.of(
          "rwxrwxrwx",
          "rwxrwxrwx",
          "rw-rw-rw-",
          "rwxr-xr-x",
          "rwxrwx---",
          "r--r--r--",
          "-wx-wx-wx");
  private static final int KINDS = 34;

  private final SplittableRandom random;
  private final Path base;
  private final Map<Integer, FileChannel> channels;
  private final boolean isRoot;
  private final StringBuilder text = new StringBuilder();

  /** The channels, by their slots, belong to this step's user. */
  RandomStep(long seed, Path base, Map<Integer, FileChannel> channels, boolean isRoot) {
    random = new SplittableRandom(seed);
    this.base = base;
    this.channels = channels;
    this.isRoot = isRoot;
  }

  /** What was done, and its result or the class of its exception. */
  String run() {
    int kind = random.nextInt(KINDS);
    try {
      Object result = kind < 14 ? changeNames(kind) : kind < 26 ? inspect(kind - 14) : useChannel();
      return kind + ":" + text + " = " + result;
    } catch (IOException
        | IllegalArgumentException
        | IllegalStateException
        | UnsupportedOperationException e) {
      return kind + ":" + text + " throws " + e.getClass().getSimpleName();
    }
  }

  private Object changeNames(int kind) throws IOException {
    Path path = path();
    return switch (kind) {
      case 0, 1 -> Files.createDirectory(path);
      case 2 -> Files.createDirectories(path, PosixFilePermissions.asFileAttribute(mode()));
      case 3, 4 ->
          Files.write(
              path,
              bytes(),
              some(
                      StandardOpenOption.CREATE,
                      StandardOpenOption.CREATE,
                      StandardOpenOption.APPEND,
                      StandardOpenOption.TRUNCATE_EXISTING,
                      NOFOLLOW_LINKS)
                  .toArray(OpenOption[]::new));
      case 5 -> Files.createFile(path);
      case 6, 7 -> Files.deleteIfExists(path);
      case 8 ->
          Files.createSymbolicLink(
              path,
              noted(
                  random.nextBoolean()
                      ? base.resolve(names())
                      : base.getFileSystem().getPath(names())));
      // For other users the result depends on the sysctl fs.protected_hardlinks.
      case 9 -> isRoot ? Files.createLink(path, path()) : Files.isSameFile(path, path());
      case 10, 11 ->
          Files.move(
              path,
              path(),
              some(StandardCopyOption.REPLACE_EXISTING, StandardCopyOption.ATOMIC_MOVE)
                  .toArray(CopyOption[]::new));
      default ->
          Files.copy(
              path,
              path(),
              some(
                      StandardCopyOption.REPLACE_EXISTING,
                      StandardCopyOption.COPY_ATTRIBUTES,
                      NOFOLLOW_LINKS)
                  .toArray(CopyOption[]::new));
    };
  }

  private Object inspect(int kind) throws IOException {
    Path path = path();
    LinkOption[] links = some(NOFOLLOW_LINKS).toArray(LinkOption[]::new);
    return switch (kind) {
      case 0 -> describe(Files.readAttributes(path, PosixFileAttributes.class, links));
      case 1 -> Arrays.hashCode(Files.readAllBytes(path));
      case 2 -> list(path, pick(List.of("*", "[a-b]", "{c,d*}", "?")));
      case 3 -> Files.readSymbolicLink(path);
      case 4 -> path.toRealPath(links);
      case 5 ->
          List.of(
              Files.exists(path, links),
              Files.notExists(path, links),
              Files.isReadable(path),
              Files.isWritable(path),
              Files.isExecutable(path));
      // The JDK follows a link here even when told not to, and it clamps times before 1970.
      case 6, 7 -> Files.setAttribute(path, "posix:permissions", mode());
      case 8 ->
          Files.setOwner(
              path,
              base.getFileSystem()
                  .getUserPrincipalLookupService()
                  .lookupPrincipalByName(pick(List.of("root", "10001", "10002"))));
      case 9 ->
          Files.getLastModifiedTime(
              Files.setLastModifiedTime(
                  path,
                  FileTime.from(
                      Instant.ofEpochSecond(
                          random.nextInt(Integer.MAX_VALUE), random.nextInt(1_000_000_000)))));
      case 10 ->
          new TreeSet<>(
              Files.readAttributes(
                      path,
                      pick(
                          List.of(
                              "*",
                              "posix:*",
                              "owner:*",
                              "size,isOther",
                              "basic:owner",
                              "none:size",
                              "user:*")),
                      links)
                  .keySet());
      default ->
          useUserAttribute(
              Files.getFileAttributeView(path, UserDefinedFileAttributeView.class, links));
    };
  }

  private Object useUserAttribute(UserDefinedFileAttributeView view) throws IOException {
    String name = pick(List.of("x", "y"));
    ByteBuffer buffer = ByteBuffer.allocate(random.nextInt(8));
    return switch (noted(random.nextInt(5))) {
      case 0, 1 -> view.write(name, buffer) + " " + buffer.position();
      case 2 -> view.size(name);
      case 3 -> view.read(name, ByteBuffer.allocate(8));
      default -> {
        view.delete(name);
        yield view.list();
      }
    };
  }

  private Object useChannel() throws IOException {
    int slot = noted(random.nextInt(SLOTS));
    FileChannel channel = channels.get(slot);
    if (channel == null || (!channel.isOpen() && random.nextBoolean())) {
      return open(slot);
    }
    long at = noted(random.nextInt(10) == 0 ? -1 : random.nextInt(100_000));
    ByteBuffer buffer = ByteBuffer.wrap(bytes());
    Object result =
        switch (noted(random.nextInt(13))) {
          case 0 -> channel.read(buffer);
          case 1 -> channel.read(buffer, at);
          case 2 -> channel.write(buffer);
          case 3 -> channel.write(buffer, at);
          case 4 -> channel.write(new ByteBuffer[] {ByteBuffer.wrap(bytes()), buffer});
          case 5 -> channel.read(new ByteBuffer[] {ByteBuffer.allocate(7), buffer});
          case 6 -> channel.position(at).isOpen();
          case 7 -> channel.truncate(at).isOpen();
          case 8 -> transferOut(channel, at);
          case 9 ->
              channel.transferFrom(
                  Channels.newChannel(new ByteArrayInputStream(bytes())),
                  Math.min(at, channel.size()),
                  5000);
          // The JDK's table of locks covers all users; ours covers one filesystem.
          case 10, 11 ->
              isRoot && channel.tryLock(at, random.nextInt(50_000), random.nextBoolean()) != null;
          default -> close(channel);
        };
    return List.of(
        result,
        buffer.position(),
        Arrays.hashCode(buffer.array()),
        channel.position(),
        channel.size());
  }

  private Object open(int slot) throws IOException {
    Path path = path();
    OpenOption[] options =
        some(
                StandardOpenOption.READ,
                StandardOpenOption.READ,
                StandardOpenOption.WRITE,
                StandardOpenOption.WRITE,
                StandardOpenOption.WRITE,
                StandardOpenOption.CREATE,
                StandardOpenOption.CREATE,
                pick(
                    List.<OpenOption>of(
                        StandardOpenOption.APPEND,
                        StandardOpenOption.TRUNCATE_EXISTING,
                        StandardOpenOption.CREATE_NEW,
                        StandardOpenOption.DELETE_ON_CLOSE,
                        StandardOpenOption.DSYNC,
                        NOFOLLOW_LINKS)))
            .toArray(OpenOption[]::new);
    boolean isDirectory = Files.isDirectory(path);
    FileChannel channel = FileChannel.open(path, options);
    channel.force(true);
    if (isDirectory) {
      return close(channel); // its size depends on the filesystem
    }
    channels.put(slot, channel);
    return channel.size();
  }

  private static Object transferOut(FileChannel channel, long at) throws IOException {
    var out = new ByteArrayOutputStream();
    return channel.transferTo(at, 70_000, Channels.newChannel(out))
        + " "
        + Arrays.hashCode(out.toByteArray());
  }

  private static Object close(FileChannel channel) throws IOException {
    channel.close();
    return channel.isOpen();
  }

  static String describe(PosixFileAttributes file) {
    String type =
        file.isDirectory()
            ? "directory"
            : (file.isSymbolicLink() ? "link " : "file ") + file.size();
    return "%s %s %s:%s"
        .formatted(
            type,
            PosixFilePermissions.toString(file.permissions()),
            file.owner().getName(),
            file.group().getName());
  }

  private static List<String> list(Path directory, String glob) throws IOException {
    try (DirectoryStream<Path> entries = Files.newDirectoryStream(directory, glob)) {
      return StreamSupport.stream(entries.spliterator(), false)
          .map(Path::toString)
          .sorted()
          .toList();
    }
  }

  private Path path() {
    String path =
        switch (random.nextInt(30)) {
          case 0 -> names() + "/.";
          case 1 -> names() + "/..";
          case 2 -> names() + "/../" + names();
          case 3 -> "n".repeat(256);
          default -> names();
        };
    return base.resolve(noted(path));
  }

  private String names() {
    return random
        .ints(1 + random.nextInt(5) / 3 + random.nextInt(8) / 7, 0, NAMES.size())
        .mapToObj(NAMES::get)
        .collect(Collectors.joining("/"));
  }

  private Set<PosixFilePermission> mode() {
    return PosixFilePermissions.fromString(pick(MODES));
  }

  /** Inline data, or a block. */
  private byte[] bytes() {
    byte[] bytes = new byte[random.nextInt(pick(List.of(1, 100, 100, 150_000)))];
    random.nextBytes(bytes);
    return bytes;
  }

  /** Each with a chance of one half. */
  private List<Object> some(Object... options) {
    return noted(Stream.of(options).filter(_ -> random.nextBoolean()).toList());
  }

  private <T> T pick(List<T> choices) {
    return noted(choices.get(random.nextInt(choices.size())));
  }

  private <T> T noted(T choice) {
    text.append(' ').append(choice);
    return choice;
  }
}
