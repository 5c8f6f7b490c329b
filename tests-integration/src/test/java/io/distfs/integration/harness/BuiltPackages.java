package io.distfs.integration.harness;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.stream.Stream;

/** What {@code ./package} builds from the checkout. Immutable. */
public record BuiltPackages(Path debian, Path archive) {
  /** Most of it is linking a Java runtime and packing. */
  private static final Duration BUILD_MAX = Duration.ofMinutes(20);

  /** Builds both into a folder, without AOT caches unless the options ask for them. */
  public static BuiltPackages in(Path folder, String... options) throws IOException {
    return build(Checkout.file("package"), folder, Stream.of(options));
  }

  /** The same for a release from 0.4.0 on. */
  public static BuiltPackages of(ReleasedBuild release, Path directory, String... options)
      throws IOException {
    return build(release.root().resolve("package"), directory, Stream.of(options));
  }

  private static BuiltPackages build(Path script, Path folder, Stream<String> options)
      throws IOException {
    Shell.Output built =
        Shell.run(
            BUILD_MAX,
            Stream.concat(
                    Stream.of(script.toString(), "--output", folder.toString(), "--training", "0"),
                    options)
                .toList());
    if (built.status() != 0) {
      throw new AssertionError("./package failed:\n" + built.text());
    }
    return new BuiltPackages(only(folder, "*.deb"), only(folder, "*.tar.gz"));
  }

  /**
   * The Debian package as of an earlier version, whose jars have other names: an upgrade from it
   * takes away every jar that something runs from.
   */
  public Path earlier(Path folder) {
    Path target = folder.resolve("earlier.deb");
    Shell.bash(
        """
        cd '%s'
        dpkg-deb -R '%s' earlier
        sed -i 's/^Version: .*/Version: 0.0.1/' earlier/DEBIAN/control
        for jar in earlier/usr/lib/distfs/lib/*.jar; do mv "$jar" "${jar%%.jar}-earlier.jar"; done
        rm earlier/DEBIAN/md5sums
        dpkg-deb --root-owner-group -Zzstd -z1 -b earlier '%s'
        rm -r earlier
        """
            .formatted(folder, debian, target));
    return target;
  }

  /** The container image, after a build with {@code --image}. */
  public Path image() throws IOException {
    return only(archive.resolveSibling(""), "*-oci-*.tar");
  }

  /** The chart that names that image. */
  public Path chart() throws IOException {
    return only(archive.resolveSibling(""), "*-chart-*.tgz");
  }

  private static Path only(Path folder, String pattern) throws IOException {
    try (var files = Files.newDirectoryStream(folder, pattern)) {
      return files.iterator().next();
    }
  }
}
