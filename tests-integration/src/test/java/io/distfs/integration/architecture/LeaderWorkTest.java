package io.distfs.integration.architecture;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;

import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchRule;
import io.distfs.server.maintenance.Job;
import io.distfs.shared.message.Result;

/** What the leader's work on blocks has in common is in {@code server.leader}. */
@AnalyzeClasses(packages = "io.distfs", importOptions = ProductOnly.class)
class LeaderWorkTest {
  @ArchTest
  static final ArchRule deduplicationAndStoresDoNotUseCompaction =
      noClasses()
          .that()
          .resideInAnyPackage("io.distfs.server.dedup", "io.distfs.server.offload")
          .should()
          .dependOnClassesThat()
          .resideInAPackage("io.distfs.server.compaction");

  @ArchTest
  static final ArchRule blockWorkKeepsNoJobResultsOrGrantsOfItsOwn =
      noClasses()
          .that()
          .resideInAnyPackage(
              "io.distfs.server.compaction",
              "io.distfs.server.tier",
              "io.distfs.server.dedup",
              "io.distfs.server.offload")
          .should()
          .implement(Job.class)
          .orShould()
          .dependOnClassesThat()
          .areAssignableTo(Result.Granted.class);
}
