package io.distfs.integration.suite;

import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.ArchConfiguration;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import io.distfs.integration.harness.Checkout;
import io.distfs.integration.harness.LongTestFilter;
import io.distfs.integration.harness.Shell;
import java.io.IOException;
import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.junit.platform.commons.annotation.Testable;
import org.junit.platform.commons.support.AnnotationSupport;
import org.junit.platform.commons.support.HierarchyTraversalMode;
import org.junit.platform.engine.discovery.ClassNameFilter;
import org.junit.platform.engine.discovery.DiscoverySelectors;
import org.junit.platform.engine.support.descriptor.MethodSource;
import org.junit.platform.launcher.TestPlan;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;

/**
 * CI runs every test method: in each run, in a slice, or in a shorter form. Each run is {@code
 * ./run-tests}, with the unit tests and those tagged {@code core}, and {@code --extended}, with all
 * others that are not tagged {@code full}.
 */
final class LongTestsTest {
  /** As CLASS#METHOD. */
  private static final List<String> LONG = new ArrayList<>();

  private static final List<String> SHORT = new ArrayList<>();

  /** By the class's simple name. */
  private static final Map<String, Path> CLASS_FILES = new HashMap<>();

  @BeforeAll
  static void findTests() throws IOException, ClassNotFoundException {
    for (Path root : inModules("target/test-classes")) {
      try (URLClassLoader loader = new URLClassLoader(new URL[] {root.toUri().toURL()});
          Stream<Path> files = Files.walk(root)) {
        for (Path file : files.filter(f -> f.toString().matches(".*(Test|IT)\\.class")).toList()) {
          String name = root.relativize(file).toString().replace(".class", "").replace('/', '.');
          Class<?> type = loader.loadClass(name);
          addTestsOf(type);
          CLASS_FILES.put(type.getSimpleName(), file);
        }
      }
    }
  }

  private static void addTestsOf(Class<?> type) {
    if (Modifier.isAbstract(type.getModifiers())) {
      return;
    }
    for (Method test :
        AnnotationSupport.findAnnotatedMethods(
            type, Testable.class, HierarchyTraversalMode.TOP_DOWN)) {
      (isLong(type) || isLong(test) ? LONG : SHORT)
          .add(type.getSimpleName() + "#" + test.getName());
    }
  }

  private static boolean isLong(AnnotatedElement element) {
    return AnnotationSupport.findRepeatableAnnotations(element, Tag.class).stream()
        .anyMatch(tag -> tag.value().equals("full"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"--full", "--part 1/1", "--part 2/9", "--part 1/200"})
  void partsHoldEveryLongTestOnce(String options) {
    List<String> listed = new ArrayList<>(listed(options));
    assertThat(listed.remove("short-tests")).isTrue();
    assertThat(listed).allSatisfy(entry -> assertThat(testsOf(entry)).as(entry).isNotEmpty());
    assertThat(listed.stream().flatMap(entry -> testsOf(entry).stream()))
        .containsExactlyInAnyOrderElementsOf(LONG);
  }

  @Test
  void onlyATestWithAShortFormIsInNoSlice() throws IOException {
    List<String> covered = new ArrayList<>(testsInSlices());
    covered.addAll(shortForms().keySet());

    assertThat(covered).containsExactlyInAnyOrderElementsOf(LONG);
  }

  @Test
  void aShortFormRunsInCiAndCallsAllThatItsLongFormCalls() throws IOException {
    List<String> inCi = Stream.concat(SHORT.stream(), testsInSlices().stream()).toList();

    assertThat(shortForms())
        .allSatisfy(
            (longForm, shortForm) -> {
              assertThat(inCi).contains(shortForm);
              Set<String> ofShortForm = new HashSet<>(callsOf(shortForm));
              ofShortForm.add(shortForm);
              assertThat(callsOf(longForm)).as(longForm).isNotEmpty().isSubsetOf(ofShortForm);
            });
  }

  @Test
  void aSelectionAddsExactlyItsTestsToTheShortOnes() {
    List<String> inCi = Stream.concat(SHORT.stream(), testsInSlices().stream()).toList();
    List<String> all = integrationTestsWith("");

    assertThat(integrationTestsWith(String.join(",", listed("--extended"))))
        .hasSameElementsAs(all.stream().filter(inCi::contains).toList())
        .containsAnyElementsOf(LONG)
        .hasSizeLessThan(all.size());
  }

  private static List<String> integrationTestsWith(String selection) {
    TestPlan plan =
        LauncherFactory.create()
            .discover(
                LauncherDiscoveryRequestBuilder.request()
                    .selectors(DiscoverySelectors.selectPackage("io.distfs.integration"))
                    .filters(
                        ClassNameFilter.includeClassNamePatterns(".*IT"),
                        new LongTestFilter(selection))
                    .build());
    return plan.getRoots().stream()
        .flatMap(root -> plan.getDescendants(root).stream())
        .flatMap(test -> test.getSource().stream())
        .filter(MethodSource.class::isInstance)
        .map(MethodSource.class::cast)
        .map(method -> method.getJavaClass().getSimpleName() + "#" + method.getMethodName())
        .toList();
  }

  /** By the long test. */
  private static Map<String, String> shortForms() throws IOException {
    Map<String, String> forms = new HashMap<>();
    for (String line : Files.readAllLines(Checkout.file("scripts/long-tests.txt"))) {
      List<String> fields = List.of(line.split(" ", -1));
      if (!line.startsWith("#") && fields.size() > 2) {
        testsOf(fields.get(1)).forEach(test -> forms.put(test, fields.get(2)));
      }
    }
    return forms;
  }

  /** The project's methods that a test calls directly, as CLASS#METHOD. */
  private static List<String> callsOf(String test) {
    List<String> names = List.of(test.split("#", -1));
    Path classFile = Objects.requireNonNull(CLASS_FILES.get(names.getFirst()));
    return importAlone(classFile).stream()
        .flatMap(type -> type.getCodeUnitAccessesFromSelf().stream())
        .filter(call -> call.getOrigin().getName().equals(names.getLast()))
        .filter(call -> call.getTargetOwner().getPackageName().startsWith("io.distfs"))
        .map(call -> call.getTargetOwner().getSimpleName() + "#" + call.getName())
        .toList();
  }

  /** Resolving all that a test class uses would take a second for each. */
  private static JavaClasses importAlone(Path classFile) {
    return ArchConfiguration.withThreadLocalScope(
        configuration -> {
          configuration.setResolveMissingDependenciesFromClassPath(false);
          return new ClassFileImporter().importPath(classFile);
        });
  }

  private static List<String> testsInSlices() {
    return listed("--extended").stream().flatMap(entry -> testsOf(entry).stream()).toList();
  }

  /** Maven finds tests by these endings, and so does this class. */
  @Test
  void noClassWithTestsEscapesByItsName() throws IOException {
    Pattern test = Pattern.compile("(?m)^  @(Test|ParameterizedTest|TestFactory|ArchTest)\\b");
    List<Path> escaping = new ArrayList<>();
    for (Path root : inModules("src/test/java")) {
      try (Stream<Path> files = Files.walk(root)) {
        for (Path file :
            files.filter(f -> f.toString().matches(".*(?<!Test|IT)\\.java")).toList()) {
          String source = Files.readString(file);
          if (test.matcher(source).find() && !source.contains("abstract class ")) {
            escaping.add(file);
          }
        }
      }
    }
    assertThat(escaping)
        .as("only a program that scripts/record-log runs through JUnit")
        .containsExactly(
            Checkout.file("server/src/test/java/io/distfs/server/metadata/LogRecorder.java"));
  }

  private static List<Path> inModules(String directory) throws IOException {
    try (Stream<Path> modules = Files.list(Checkout.file(""))) {
      return modules.map(module -> module.resolve(directory)).filter(Files::exists).toList();
    }
  }

  @Test
  void noSliceTakesMoreThanAQuarterOfAnHour() {
    assertThat(minutesOfShares("--extended")).isNotEmpty().allMatch(minutes -> minutes <= 15);
  }

  @Test
  void noPartTakesMuchMoreThanAnHour() {
    assertThat(minutesOfShares("--full")).isNotEmpty().allMatch(minutes -> minutes <= 70);
  }

  private static List<Integer> minutesOfShares(String options) {
    return list(options)
        .lines()
        .filter(line -> line.startsWith("./run-tests"))
        .map(line -> Integer.parseInt(line.replaceAll(".*about | min", "")))
        .toList();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"--without", "--without docker", "--without s3,", "--without s3,,browser"})
  void onlyKnownToolsCanBeLeftOut(String options) {
    Shell.Output refused = Shell.run(Shell.LIMIT, command(options));
    assertThat(refused.status()).isEqualTo(1);
    assertThat(refused.text())
        .startsWith("run-tests: --without wants s3, kubernetes, qemu, browser or lint");
  }

  @ParameterizedTest
  @ValueSource(strings = {"--part", "--part 0/3", "--part 4/3", "--slice 2", "--quick --part 1/2"})
  void badChoiceIsRefusedBeforeAnythingRuns(String options) {
    Shell.Output refused = Shell.run(Shell.LIMIT, command(options));
    assertThat(refused.status()).isEqualTo(1);
    assertThat(refused.text()).containsPattern("^run-tests: --\\w+ (wants K/N|and --full exclude)");
  }

  private static List<String> testsOf(String entry) {
    return LONG.stream()
        .filter(test -> test.equals(entry) || test.startsWith(entry + "#"))
        .toList();
  }

  private static List<String> listed(String options) {
    return list(options).lines().filter(line -> line.startsWith(" ")).map(String::strip).toList();
  }

  private static String list(String options) {
    return Shell.ok(command(options));
  }

  private static List<String> command(String options) {
    return List.of("sh", "-c", "\"$0\" --list " + options, Checkout.file("run-tests").toString());
  }
}
