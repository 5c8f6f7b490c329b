package io.distfs.integration.architecture;

import static com.tngtech.archunit.core.domain.JavaClass.Predicates.assignableTo;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.belongToAnyOf;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchRule;
import io.distfs.shared.runtime.Futures;
import io.distfs.shared.runtime.Scheduler;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;

/** Only {@link Futures} knows the exceptions in which the JDK wraps the failure of a future. */
@AnalyzeClasses(packages = "io.distfs", importOptions = ProductOnly.class)
class FuturesHomeTest {
  private static final DescribedPredicate<JavaClass> WRAPPERS =
      belongToAnyOf(CompletionException.class, ExecutionException.class);

  /** The scheduler stands in for {@code Future.get}, and so declares what that throws. */
  @ArchTest
  static final ArchRule noOtherClassUsesAWrapper =
      noClasses()
          .that(
              DescribedPredicate.not(
                  belongToAnyOf(Futures.class).or(assignableTo(Scheduler.class))))
          .should()
          .dependOnClassesThat(WRAPPERS);

  @ArchTest
  static void noOtherClassCatchesAWrapper(JavaClasses product) {
    assertThat(product.stream().filter(FuturesHomeTest::catchesAWrapper).map(JavaClass::getName))
        .containsExactly(Futures.class.getName());
  }

  private static boolean catchesAWrapper(JavaClass type) {
    return type.getCodeUnits().stream()
        .flatMap(method -> method.getTryCatchBlocks().stream())
        .flatMap(block -> block.getCaughtThrowables().stream())
        .anyMatch(WRAPPERS);
  }
}
