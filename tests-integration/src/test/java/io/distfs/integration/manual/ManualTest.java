package io.distfs.integration.manual;

import static org.assertj.core.api.Assertions.assertThat;

import io.distfs.integration.harness.Checkout;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

class ManualTest {

  private static final Path ROOT = Checkout.file("");
  private static final Pattern CITATION = Pattern.compile("\\bdocs/[\\w/-]+\\.md(#[\\w-]+)?");
  private static final Pattern LITERAL_BREAK = Pattern.compile("\"\\s*\\+\\s*\"");
  private static final Pattern QUOTED = Pattern.compile("`([^`]+)`");
  private static final long SOURCE_BYTES_MAX = 1 << 20;

  private static final Map<Path, String> pages = new TreeMap<>();
  private static final Map<Path, String> sources = new TreeMap<>();

  @BeforeAll
  static void readCheckout() throws IOException {
    Files.walkFileTree(
        ROOT,
        new SimpleFileVisitor<>() {
          @Override
          public FileVisitResult preVisitDirectory(Path directory, BasicFileAttributes attributes) {
            boolean isIgnored = directory.getFileName().toString().matches("target|\\..*");
            return isIgnored && !directory.equals(ROOT)
                ? FileVisitResult.SKIP_SUBTREE
                : FileVisitResult.CONTINUE;
          }

          @Override
          public FileVisitResult visitFile(Path file, BasicFileAttributes attributes)
              throws IOException {
            if (file.toString().endsWith(".md")) {
              pages.put(file, Files.readString(file));
            } else if (attributes.isRegularFile() && attributes.size() < SOURCE_BYTES_MAX) {
              String text = Files.readString(file, StandardCharsets.ISO_8859_1); // may be binary
              sources.put(file, LITERAL_BREAK.matcher(text).replaceAll(""));
            }
            return FileVisitResult.CONTINUE;
          }
        });
  }

  @Test
  void generatedFilesAreUpToDate() throws IOException, ReflectiveOperationException {
    GeneratedFiles.contents(ROOT)
        .forEach(
            (file, content) ->
                assertThat(file).as("run scripts/update-reference").hasContent(content));
  }

  @Test
  void linksResolve() {
    List<Link> links = links();
    assertThat(links).isNotEmpty();
    assertThat(links).filteredOn(Link::isBroken).isEmpty();
  }

  @Test
  void everyPageIsLinked() {
    Set<Path> linked = new HashSet<>();
    links().stream()
        .filter(link -> !link.file().equals(link.from()))
        .forEach(link -> linked.add(link.file()));
    assertThat(pages.keySet())
        .filteredOn(page -> page.startsWith(ROOT.resolve("docs")))
        .filteredOn(page -> !linked.contains(page) && !linked.contains(page.getParent()))
        .isEmpty();
  }

  @Test
  void pagesCitedInMessagesAndCommentsExist() {
    List<Link> citations = new ArrayList<>();
    sources.forEach(
        (file, text) ->
            CITATION
                .matcher(text)
                .results()
                .forEach(match -> citations.add(new Link(file, ROOT + "/" + match.group()))));
    assertThat(citations).isNotEmpty();
    assertThat(citations).filteredOn(Link::isBroken).isEmpty();
  }

  @Test
  void troubleshootingQuotesExistingMessages() throws IOException {
    String page = Files.readString(ROOT.resolve("docs/operations/troubleshooting.md"));
    List<String> fragments =
        page.lines()
            .filter(line -> line.startsWith("| `"))
            .flatMap(row -> QUOTED.matcher(row.substring(0, row.indexOf(" | "))).results())
            .flatMap(quote -> Stream.of(quote.group(1).split("…")))
            .map(String::strip)
            .toList();
    List<String> product =
        sources.entrySet().stream()
            .filter(source -> !ROOT.relativize(source.getKey()).toString().contains("src/test/"))
            .map(Map.Entry::getValue)
            .toList();
    assertThat(fragments).isNotEmpty();
    assertThat(fragments)
        .filteredOn(fragment -> product.stream().noneMatch(text -> text.contains(fragment)))
        .isEmpty();
  }

  private static List<Link> links() {
    List<Link> links = new ArrayList<>();
    pages.forEach(
        (page, text) ->
            Markdown.localLinks(text).forEach(target -> links.add(new Link(page, target))));
    return links;
  }

  private record Link(Path from, String target) {

    Path file() {
      return target.startsWith("#")
          ? from
          : from.resolveSibling(target.replaceFirst("#[^/]*$", "")).normalize();
    }

    boolean isBroken() {
      int hash = target.lastIndexOf('#');
      return hash <= target.lastIndexOf('/')
          ? !Files.exists(file())
          : !Markdown.anchors(pages.getOrDefault(file(), "")).contains(target.substring(hash + 1));
    }
  }
}
