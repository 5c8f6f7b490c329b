package io.distfs.client.nio;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.distfs.shared.fs.ByteString;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.URI;
import java.nio.file.InvalidPathException;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.ProviderMismatchException;
import java.nio.file.WatchEvent;
import java.nio.file.WatchKey;
import java.nio.file.WatchService;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A path of a DistFS filesystem, whose working directory is its root. Immutable.
 *
 * <p>It holds its bytes percent-encoded in a path of the default provider, which does all lexical
 * work. So no locale matters, and a listed name that is not UTF-8 still leads to its file.
 */
final class DistfsPath implements Path {
  private static final String UNRESERVED = "-._~/";
  private static final HexFormat HEX = HexFormat.of().withUpperCase();

  private final DistfsFileSystem fileSystem;
  private final Path encoded;

  private DistfsPath(DistfsFileSystem fileSystem, Path encoded) {
    this.fileSystem = fileSystem;
    this.encoded = encoded;
  }

  static DistfsPath parse(DistfsFileSystem fileSystem, String text) {
    if (text.indexOf(0) >= 0 || !UTF_8.newEncoder().canEncode(text)) {
      throw new InvalidPathException(text, "NUL or an unpaired surrogate in a path");
    }
    return of(fileSystem, text.getBytes(UTF_8));
  }

  static DistfsPath of(DistfsFileSystem fileSystem, byte[] bytes) {
    StringBuilder text = new StringBuilder();
    for (byte each : bytes) {
      if (each > 0 && (Character.isLetterOrDigit(each) || UNRESERVED.indexOf(each) >= 0)) {
        text.append((char) each);
      } else {
        text.append('%').append(HEX.toHexDigits(each));
      }
    }
    return new DistfsPath(fileSystem, Path.of(text.toString()));
  }

  static DistfsPath ofUri(DistfsFileSystem fileSystem, URI uri) {
    byte[] bytes = decode("/" + uri.getRawPath());
    if (uri.getPath().indexOf(0) >= 0) {
      throw new IllegalArgumentException("NUL in the path of " + uri);
    }
    return of(fileSystem, bytes);
  }

  static DistfsPath cast(Path path) {
    if (Objects.requireNonNull(path) instanceof DistfsPath own) {
      return own;
    }
    throw new ProviderMismatchException(path + " is not a path of DistFS");
  }

  private static byte[] decode(String text) {
    byte[] raw = text.getBytes(UTF_8);
    var bytes = new ByteArrayOutputStream(raw.length);
    for (int at = 0; at < raw.length; at += raw[at] == '%' ? 3 : 1) {
      bytes.write(
          raw[at] == '%'
              ? HexFormat.fromHexDigit(raw[at + 1]) << 4 | HexFormat.fromHexDigit(raw[at + 2])
              : raw[at]);
    }
    return bytes.toByteArray();
  }

  ByteString bytes() {
    return ByteString.wrap(decode(encoded.toString()));
  }

  private DistfsPath with(Path other) {
    return new DistfsPath(fileSystem, other);
  }

  private @Nullable DistfsPath withNullable(@Nullable Path other) {
    return other == null ? null : with(other);
  }

  @Override
  public DistfsFileSystem getFileSystem() {
    return fileSystem;
  }

  @Override
  public boolean isAbsolute() {
    return encoded.isAbsolute();
  }

  @Override
  public @Nullable Path getRoot() {
    return withNullable(encoded.getRoot());
  }

  @Override
  public @Nullable Path getFileName() {
    return withNullable(encoded.getFileName());
  }

  @Override
  public @Nullable Path getParent() {
    return withNullable(encoded.getParent());
  }

  @Override
  public int getNameCount() {
    return encoded.getNameCount();
  }

  @Override
  public Path getName(int index) {
    return with(encoded.getName(index));
  }

  @Override
  public Path subpath(int beginIndex, int endIndex) {
    return with(encoded.subpath(beginIndex, endIndex));
  }

  @Override
  public boolean startsWith(Path other) {
    return other.getFileSystem().equals(fileSystem) && encoded.startsWith(cast(other).encoded);
  }

  @Override
  public boolean endsWith(Path other) {
    return other.getFileSystem().equals(fileSystem) && encoded.endsWith(cast(other).encoded);
  }

  @Override
  public Path normalize() {
    return with(encoded.normalize());
  }

  @Override
  public DistfsPath resolve(Path other) {
    return with(encoded.resolve(cast(other).encoded));
  }

  @Override
  public Path relativize(Path other) {
    return with(encoded.relativize(cast(other).encoded));
  }

  @Override
  public URI toUri() {
    return URI.create(fileSystem.toString() + toAbsolutePath().encoded);
  }

  @Override
  public DistfsPath toAbsolutePath() {
    return with(Path.of("/").resolve(encoded));
  }

  @Override
  public Path toRealPath(LinkOption... options) throws IOException {
    return fileSystem.tree().realPath(this, Options.followsLinks(options));
  }

  @Override
  public WatchKey register(
      WatchService watcher, WatchEvent.Kind<?>[] events, WatchEvent.Modifier... modifiers) {
    throw DistfsFileSystem.noWatchService();
  }

  @Override
  public int compareTo(Path other) {
    return Arrays.compareUnsigned(
        bytes().toByteArray(), ((DistfsPath) other).bytes().toByteArray());
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof DistfsPath path
        && fileSystem.equals(path.fileSystem)
        && encoded.equals(path.encoded);
  }

  @Override
  public int hashCode() {
    return encoded.hashCode();
  }

  @Override
  public String toString() {
    return new String(bytes().toByteArray(), UTF_8);
  }
}
