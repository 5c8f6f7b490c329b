package io.distfs.integration.architecture;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaAccess;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchRule;

/** Each of these mechanisms of the client has one owner, which other classes cannot bypass. */
@AnalyzeClasses(packages = "io.distfs.client", importOptions = ProductOnly.class)
class ClientOwnersTest {
  private static final String PREDICTORS = ".*\\.namespace\\.(\\w+Predictor|ClaimBackoff)(\\$.*)?";
  private static final String VALUES =
      "java\\.(lang\\.(Object|Record|String|Math)|util\\.(\\w*Set|List|OptionalInt)|time\\.Duration)"
          + "|io\\.distfs\\.shared\\.(id|fs)\\..*";

  @ArchTest
  static final ArchRule onlyTheMutatorPassesTheCloseBarrierFromOutside =
      noClasses()
          .that()
          .doNotHaveSimpleName("Mutator")
          .and()
          .resideOutsideOfPackage("..file")
          .should()
          .accessTargetWhere(member("CloseBarrier", "admit\\w*"));

  @ArchTest
  static final ArchRule onlyTheLedgerKeepsLosses =
      noClasses()
          .that()
          .resideOutsideOfPackage("..loss")
          .should()
          .dependOnClassesThat()
          .haveNameMatching(".*\\.(KeptErrors|Unsaved|LossFence|DirtyMarks)");

  @ArchTest
  static final ArchRule onlyTheLedgerConsumesErrors =
      noClasses()
          .that()
          .resideOutsideOfPackage("..loss")
          .should()
          .accessTargetWhere(member("WriteErrors", "tell|nameUnreported"))
          .orShould()
          .accessTargetWhere(member("LossWatch", "report"));

  @ArchTest
  static final ArchRule openInodeLeavesTheRescueToFileRescue =
      noClasses()
          .that()
          .haveSimpleName("OpenInode")
          .should()
          .accessClassesThat()
          .resideInAPackage("..rescue");

  @ArchTest
  static final ArchRule onlyTheClaimerSendsClaims =
      noClasses()
          .that()
          .doNotHaveSimpleName("Claimer")
          .should()
          .accessTargetWhere(member("Claim", "<init>"));

  @ArchTest
  static final ArchRule claimPredictorsArePure =
      classes()
          .that()
          .haveNameMatching(PREDICTORS)
          .should()
          .onlyDependOnClassesThat()
          .haveNameMatching(PREDICTORS + "|" + VALUES);

  private static DescribedPredicate<JavaAccess<?>> member(String type, String namePattern) {
    return DescribedPredicate.describe(
        type + "." + namePattern,
        access ->
            access.getTargetOwner().getSimpleName().equals(type)
                && access.getName().matches(namePattern));
  }
}
