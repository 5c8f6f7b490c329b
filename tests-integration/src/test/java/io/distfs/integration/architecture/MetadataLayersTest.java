package io.distfs.integration.architecture;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchRule;
import com.tngtech.archunit.library.dependencies.SliceAssignment;
import com.tngtech.archunit.library.dependencies.SliceIdentifier;
import io.distfs.rules.query.SpaceNeed;
import io.distfs.server.lease.GrantPolicy;
import java.util.regex.Pattern;

/** The metadata services depend on each other one way, and one of them decides on space. */
@AnalyzeClasses(packages = "io.distfs", importOptions = ProductOnly.class)
class MetadataLayersTest {
  private static final Pattern PACKAGES =
      Pattern.compile("io[.]distfs[.]server[.](space|metadata|lease|session|lock|frontend)");

  @ArchTest
  static final ArchRule classesFormNoCycle =
      slices().assignedFrom(new TopLevelClasses()).should().beFreeOfCycles();

  @ArchTest
  static final ArchRule onlySpaceAdmissionDecidesWhetherAWriteFits =
      noClasses()
          .that()
          .resideInAPackage("io.distfs.server..")
          .and()
          .resideOutsideOfPackage("io.distfs.server.space")
          .should()
          .dependOnClassesThat()
          .areAssignableTo(SpaceNeed.class);

  @ArchTest
  static final ArchRule theLeaseTableKnowsNoPolicy =
      noClasses()
          .that()
          .haveSimpleName("LeaseTable")
          .should()
          .transitivelyDependOnClassesThat()
          .areAssignableTo(GrantPolicy.class);

  private static final class TopLevelClasses implements SliceAssignment {
    @Override
    public SliceIdentifier getIdentifierOf(JavaClass type) {
      return PACKAGES.matcher(type.getPackageName()).matches()
          ? SliceIdentifier.of(type.getName().replaceFirst("[$].*", ""))
          : SliceIdentifier.ignore();
    }

    @Override
    public String getDescription() {
      return "the classes of the metadata services";
    }
  }
}
