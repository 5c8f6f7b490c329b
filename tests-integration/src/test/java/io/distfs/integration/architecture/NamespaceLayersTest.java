package io.distfs.integration.architecture;

import static com.tngtech.archunit.core.domain.JavaClass.Predicates.belongToAnyOf;
import static com.tngtech.archunit.core.domain.properties.HasName.Predicates.nameMatching;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;

import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchRule;
import io.distfs.rules.apply.Transition;
import io.distfs.rules.row.Counters;
import io.distfs.rules.row.Inode;
import io.distfs.rules.row.Keys;
import io.distfs.rules.row.MetaTransaction;
import io.distfs.rules.row.Records;
import io.distfs.rules.row.Refusal;
import io.distfs.rules.row.ValueReader;
import io.distfs.rules.row.ValueWriter;

/** The namespace has layers, and each uses only those below it. */
@AnalyzeClasses(packages = "io.distfs", importOptions = ProductOnly.class)
class NamespaceLayersTest {
  @ArchTest
  static final ArchRule inodeRulesUseNoState =
      mustNotUse("inode", "row|query|apply|check|plan|lock");

  @ArchTest
  static final ArchRule rowsAreTheLowestLayer = mustNotUse("row", "query|apply|check|plan|lock");

  @ArchTest static final ArchRule queriesUseOnlyRows = mustNotUse("query", "apply|check|plan|lock");

  @ArchTest
  static final ArchRule applyUsesOnlyQueriesAndRows = mustNotUse("apply", "check|plan|lock");

  /** These are public only because the layers are separate packages. */
  @ArchTest
  static final ArchRule workingCopiesAndFormatsStayInTheModule =
      noClasses()
          .that()
          .resideOutsideOfPackage("io.distfs.rules..")
          .should()
          .dependOnClassesThat(
              belongToAnyOf(
                      Inode.class,
                      Counters.class,
                      Keys.class,
                      Records.class,
                      MetaTransaction.class,
                      Refusal.class,
                      Transition.class,
                      ValueReader.class,
                      ValueWriter.class)
                  .or(nameMatching("io[.]distfs[.]rules[.].*(Codec|Rule)")));

  private static ArchRule mustNotUse(String layer, String higherLayers) {
    return noClasses()
        .that()
        .resideInAPackage("io.distfs.rules." + layer)
        .should()
        .dependOnClassesThat()
        .resideInAPackage("io.distfs.rules.[" + higherLayers + "]");
  }
}
