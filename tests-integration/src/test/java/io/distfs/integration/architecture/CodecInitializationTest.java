package io.distfs.integration.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaAccess;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.domain.JavaCodeUnit;
import com.tngtech.archunit.core.domain.JavaMethodCall;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTest;
import java.util.HashSet;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Codecs are constants that are built from each other. If their static initializers formed a cycle,
 * one of them would see null, or two threads would deadlock, depending on which message comes
 * first.
 */
@AnalyzeClasses(packages = "io.distfs.shared", importOptions = ProductOnly.class)
class CodecInitializationTest {
  @ArchTest
  static void staticInitializersFormNoCycle(JavaClasses shared) {
    assertThat(
            shared.stream()
                .filter(type -> type.getSimpleName().endsWith("Codec"))
                .filter(type -> reaches(type, type, new HashSet<>()))
                .map(JavaClass::getName))
        .isEmpty();
  }

  private static boolean reaches(JavaClass from, JavaClass goal, Set<JavaClass> seen) {
    Set<JavaClass> initialized = new HashSet<>();
    from.getStaticInitializer().ifPresent(code -> collect(code, new HashSet<>(), initialized));
    return initialized.stream()
        .filter(next -> !next.equals(from) && seen.add(next))
        .anyMatch(next -> next.equals(goal) || reaches(next, goal, seen));
  }

  /** Lambdas and method references do not count, since they run later. */
  private static void collect(JavaCodeUnit code, Set<JavaCodeUnit> seen, Set<JavaClass> used) {
    if (!seen.add(code)) {
      return;
    }
    Stream.<JavaAccess<?>>concat(
            code.getFieldAccesses().stream(), code.getMethodCallsFromSelf().stream())
        .filter(access -> !access.isDeclaredInLambda())
        .forEach(
            access -> {
              used.add(access.getTargetOwner());
              if (access instanceof JavaMethodCall call
                  && call.getTargetOwner().getPackageName().startsWith("io.distfs")) {
                call.getTarget().resolveMember().ifPresent(method -> collect(method, seen, used));
              }
            });
  }
}
