package io.distfs.integration.manual;

import static org.assertj.core.api.Assertions.assertThat;

import io.distfs.integration.harness.Checkout;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The source layout in CONTRIBUTING.md lists every module and package once, and no other. */
class PackageTableTest {
  private static final String HEADER = "| module | packages | contents |";
  private static final Pattern QUOTED = Pattern.compile("`([^`]+)`");
  private static final Pattern MODULE = Pattern.compile("<module>(.+)</module>");

  @Test
  void tableListsTheModulesOfTheBuild() throws IOException {
    assertThat(table().keySet())
        .hasSameElementsAs(matches(MODULE, Files.readString(Checkout.file("pom.xml"))));
  }

  @Test
  void tableListsThePackagesOfEachModule() throws IOException {
    List<String> listed = new ArrayList<>();
    List<String> existing = new ArrayList<>();
    for (Map.Entry<String, List<String>> row : table().entrySet()) {
      String module = row.getKey();
      row.getValue().forEach(name -> listed.add(module + " " + name));
      packagesOf(module).forEach(name -> existing.add(module + " " + name));
    }
    assertThat(listed).containsExactlyInAnyOrderElementsOf(existing);
  }

  /** The packages by module. A row without a module continues the one above. */
  private static Map<String, List<String>> table() throws IOException {
    List<String> rows =
        Files.readAllLines(Checkout.file("CONTRIBUTING.md")).stream()
            .dropWhile(line -> !line.equals(HEADER))
            .skip(2)
            .takeWhile(line -> line.startsWith("|"))
            .toList();
    Map<String, List<String>> packages = new TreeMap<>();
    String module = "";
    for (String row : rows) {
      String[] cells = row.split("\\|", -1);
      module = cells[1].isBlank() ? module : matches(QUOTED, cells[1]).getFirst();
      packages.computeIfAbsent(module, _ -> new ArrayList<>()).addAll(matches(QUOTED, cells[2]));
    }
    return packages;
  }

  /** Named from below the module's own package: io.distfs.server.block.space is block.space. */
  private static List<String> packagesOf(String module) throws IOException {
    String sources = module.equals("tests-integration") ? "test" : "main";
    Path root = Checkout.file(module + "/src/" + sources + "/java/io/distfs");
    if (!Files.isDirectory(root)) {
      return List.of();
    }
    try (Stream<Path> files = Files.walk(root)) {
      return files
          .filter(file -> file.toString().endsWith(".java"))
          .map(root::relativize)
          .filter(file -> file.getNameCount() > 2)
          .map(file -> file.subpath(1, file.getNameCount() - 1).toString().replace('/', '.'))
          .distinct()
          .toList();
    }
  }

  private static List<String> matches(Pattern pattern, String text) {
    return pattern.matcher(text).results().map(match -> match.group(1)).toList();
  }
}
