package io.distfs.integration.architecture;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTest;
import io.distfs.integration.harness.Checkout;
import io.distfs.shared.Supported;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * A type becomes API of the Java client only on purpose: the {@link Supported} marks, the listings
 * and the manual agree, and no supported signature exposes an internal type.
 */
@AnalyzeClasses(packages = "io.distfs", importOptions = ProductOnly.class)
class SupportedApiTest {
  private static final String TYPES = "supported-types.txt";
  private static final String EXCEPTIONS = "supported-exceptions.txt";
  private static final String MANUAL = "docs/guide/java-client.md";
  private static final Pattern QUOTED = Pattern.compile("`([^`]+)`");

  @ArchTest
  static void markedTypesAreTheListedOnes(JavaClasses classes) throws IOException {
    assertThat(supported(classes).map(Class::getCanonicalName))
        .as("types marked @Supported, against %s", TYPES)
        .containsExactlyInAnyOrderElementsOf(listing(TYPES));
  }

  @ArchTest
  static void markedTypesArePublic(JavaClasses classes) {
    supported(classes).forEach(type -> assertThat(type).isPublic());
  }

  @ArchTest
  static void signaturesNameOnlySupportedAndJdkTypes(JavaClasses classes) throws IOException {
    assertThat(supported(classes).flatMap(type -> ApiFence.leaks(type).stream()))
        .as("internal types in supported signatures, against %s", EXCEPTIONS)
        .containsExactlyInAnyOrderElementsOf(listing(EXCEPTIONS));
  }

  @ArchTest
  static void manualNamesTheMarkedTypes(JavaClasses classes) throws IOException {
    assertThat(table("| package | supported types |", "."))
        .as("supported types in %s", MANUAL)
        .containsExactlyInAnyOrderElementsOf(
            supported(classes).map(Class::getCanonicalName).toList());
  }

  @ArchTest
  static void manualNamesTheInternalMembers(JavaClasses classes) throws IOException {
    assertThat(table("| type | internal members |", "#"))
        .as("internal members in %s", MANUAL)
        .hasSameElementsAs(
            supported(classes)
                .flatMap(type -> ApiFence.leaks(type).stream())
                .map(leak -> leak.substring(0, leak.indexOf(' ')))
                .toList());
  }

  private static Stream<Class<?>> supported(JavaClasses classes) {
    return classes.stream()
        .filter(type -> type.isAnnotatedWith(Supported.class))
        .map(JavaClass::reflect);
  }

  private static List<String> listing(String name) throws IOException {
    try (InputStream in = requireNonNull(SupportedApiTest.class.getResourceAsStream(name), name)) {
      return new String(in.readAllBytes(), UTF_8)
          .lines()
          .filter(line -> !line.isBlank() && !line.startsWith("#"))
          .toList();
    }
  }

  /** The quoted names in a table of the manual, each joined to the first one of its row. */
  private static List<String> table(String header, String separator) throws IOException {
    List<String> rows =
        Files.readAllLines(Checkout.file(MANUAL)).stream()
            .dropWhile(line -> !line.equals(header))
            .takeWhile(line -> line.startsWith("|"))
            .toList();
    List<String> names = new ArrayList<>();
    for (String row : rows) {
      List<String> quoted = QUOTED.matcher(row).results().map(match -> match.group(1)).toList();
      quoted.stream().skip(1).forEach(name -> names.add(quoted.getFirst() + separator + name));
    }
    return names;
  }
}
