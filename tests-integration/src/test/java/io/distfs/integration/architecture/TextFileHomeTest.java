package io.distfs.integration.architecture;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaAccess;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchRule;
import java.util.Set;

/** Only {@code TextFile} decodes the text files that users write. */
@AnalyzeClasses(packages = "io.distfs", importOptions = ProductOnly.class)
class TextFileHomeTest {
  private static final String DECODERS =
      "java\\.(nio\\.file\\.Files\\.(readString|readAllLines|lines|newBufferedReader)"
          + "|io\\.(InputStream|File)Reader\\.<init>|util\\.Scanner\\.<init>"
          + "|nio\\.charset\\.Charset\\.(decode|newDecoder)|lang\\.String\\.<init>(?=\\(\\[B))\\(.*";

  /** These decode bytes from the network, keytool or the terminal, and the names in a token. */
  private static final Set<String> DECODE_NO_USERS_FILE =
      Set.of(
          "AccessPolicy.password",
          "PathLabels.hide",
          "QuotaCommand.view",
          "NodeKey.runKeytool",
          "CopiesCommand.confirm",
          "TokenText.read");

  @ArchTest
  static final ArchRule parsersOfUsersFilesDecodeNothing =
      noClasses()
          .that()
          .resideInAnyPackage(
              "io.distfs.shared.[config|http|key|store]..",
              "io.distfs.[cli|server].command..",
              "io.distfs.mount.config..",
              "io.distfs.backup..")
          .should()
          .accessTargetWhere(
              DescribedPredicate.describe("it decodes bytes", TextFileHomeTest::decodes));

  @ArchTest
  static final ArchRule noClassDetectsUtf16 =
      noClasses()
          .should()
          .accessTargetWhere(
              DescribedPredicate.describe(
                  "it is a charset of UTF-16 or UTF-32",
                  access -> access.getTarget().getFullName().matches(".*Charsets.UTF_(16|32).*")));

  private static boolean decodes(JavaAccess<?> access) {
    String caller = access.getOriginOwner().getSimpleName() + "." + access.getOrigin().getName();
    return access.getTarget().getFullName().matches(DECODERS)
        && !DECODE_NO_USERS_FILE.contains(caller);
  }
}
