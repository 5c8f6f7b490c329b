package io.distfs.integration.architecture;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.domain.JavaFieldAccess;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchRule;
import io.distfs.shared.route.Relay;
import io.distfs.shared.transport.MessageKind;
import io.distfs.shared.transport.Request;
import io.distfs.shared.transport.Rpc;
import java.util.Set;

/** A request is described once, and its handler does nothing that {@code Routes} does. */
@AnalyzeClasses(packages = "io.distfs", importOptions = ProductOnly.class)
class RequestHomeTest {
  private static final String HOME = "io.distfs.shared.[transport|route]..";

  /** These requests have a payload, and therefore no {@code Rpc}. */
  private static final Set<String> UPLOADS =
      Set.of("RAFT", "BLOCK_PIECE", "BLOCK_BATCH", "BLOCK_BUILD", "SHARD_WRITE", "BACKUP_OBJECT");

  @ArchTest
  static final ArchRule onlyZeroCopyHandlersAndFiltersOwnAPayload =
      noClasses()
          .that()
          .resideOutsideOfPackage(HOME)
          .and()
          .haveNameNotMatching(".*\\.(BlockService|RaftRequests|ReadOnlyThrottle|GrantGate.*)")
          .should()
          .callMethod(Request.class, "payload");

  @ArchTest
  static final ArchRule onlyRoutesRelay =
      noClasses()
          .that()
          .resideOutsideOfPackage(HOME)
          .and()
          .areNotAssignableTo(Relay.class)
          .should()
          .callMethodWhere(
              DescribedPredicate.describe(
                  "the target is a Relay",
                  call -> call.getTargetOwner().isAssignableTo(Relay.class)));

  /** LeaderWatchdog pads its probe with a payload; SessionOwners exempts the plain keep-alive. */
  @ArchTest
  static final ArchRule callersAndHandlersNameAnRpcInsteadOfAKind =
      noClasses()
          .that()
          .resideOutsideOfPackage(HOME)
          .and()
          .haveNameNotMatching(".*\\.(LeaderWatchdog\\$Probe|SessionOwners)")
          .should()
          .accessFieldWhere(
              DescribedPredicate.describe(
                  "it is a kind that has an Rpc", RequestHomeTest::bypassesRpc));

  @ArchTest
  static void noPropertyOfAKindHasADefault(JavaClasses product) {
    assertThat(product.get(MessageKind.class).getConstructors()).hasSize(1);
  }

  private static boolean bypassesRpc(JavaFieldAccess access) {
    return access.getTargetOwner().isEquivalentTo(MessageKind.class)
        && !UPLOADS.contains(access.getName())
        && access.getOriginOwner().getFields().stream()
            .noneMatch(field -> field.getRawType().isEquivalentTo(Rpc.class));
  }
}
