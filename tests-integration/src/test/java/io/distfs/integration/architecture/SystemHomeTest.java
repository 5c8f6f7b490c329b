package io.distfs.integration.architecture;

import static com.tngtech.archunit.core.domain.JavaClass.Predicates.belongToAnyOf;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAPackage;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.fields;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchRule;
import io.distfs.shared.libc.Accounts;
import io.distfs.shared.libc.BootClock;
import io.distfs.shared.libc.LibC;
import io.distfs.shared.libc.OpenFlags;
import io.distfs.shared.mount.MountTable;
import io.distfs.shared.proc.ProcessFiles;
import java.io.IOException;
import java.io.InputStream;
import java.lang.classfile.ClassFile;
import java.lang.classfile.constantpool.PoolEntry;
import java.lang.classfile.constantpool.StringEntry;
import java.lang.foreign.Linker;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/** Each interface of the operating system is used through one class or package. */
@AnalyzeClasses(packages = "io.distfs", importOptions = ProductOnly.class)
class SystemHomeTest {
  private static final String PAGE_CACHE = "io.distfs.mount.pagecache";

  /** The clock has a handle of its own, which is linked as critical. */
  @ArchTest
  static final ArchRule onlyLibCLinksFunctions =
      noClasses()
          .that()
          .doNotBelongToAnyOf(LibC.class, BootClock.class)
          .should()
          .dependOnClassesThat(belongToAnyOf(Linker.class));

  @ArchTest
  static final ArchRule flagsOfOpenAreDeclaredOnce =
      fields()
          .that()
          .haveNameMatching("O_[A-Z_]+|AT_(FDCWD|EMPTY_PATH|SYMLINK_.*|STATX_.*)")
          .should()
          .beDeclaredIn(OpenFlags.class);

  /** ProcessIdentity reads only daemons, and AnchoredNames scans within one read of ProcReads. */
  @ArchTest
  static final ArchRule theMountBoundsReadsThatMayWaitForItsCallers =
      noClasses()
          .that()
          .resideInAnyPackage("io.distfs.mount..", "io.distfs.client..", "io.distfs.shared..")
          .and()
          .haveNameNotMatching(".*\\.(ProcReads|AnchoredNames|ProcessIdentity|ProcessFiles)")
          .should()
          .callMethod(ProcessFiles.class, "blocking");

  /** KernelFiles, the types in its methods, and what adapters implement those with. */
  @ArchTest
  static final ArchRule thePageCacheIsBehindKernelFiles =
      classes()
          .that(resideInAPackage(PAGE_CACHE))
          .and()
          .areTopLevelClasses()
          .and()
          .arePublic()
          .should()
          .haveNameMatching(
              ".*\\.(KernelFiles|Beliefs|IoRequest|MappedIo|KernelCache|PageCallers"
                  + "|BlockedCaller|SizeNotification)");

  @ArchTest
  static void onlyProcessFilesNamesTheDirectoryOfAProcess(JavaClasses product) throws IOException {
    assertThat(withText(product, "/proc(/(?!sys/|net/).*)?"))
        .containsExactly(ProcessFiles.class.getName());
  }

  /** AnchoredNames gives the table of another process to the same parser. */
  @ArchTest
  static void onlyMountTableParsesMounts(JavaClasses product) throws IOException {
    assertThat(withText(product, "(.*/)?mountinfo|/etc/mtab"))
        .containsExactly(ProcessFiles.class.getName());
    assertThat(product.get(ProcessFiles.class).getMethod("mountInfo").getAccessesToSelf())
        .extracting(access -> access.getOriginOwner().getSimpleName())
        .containsOnly(MountTable.class.getSimpleName(), "AnchoredNames");
  }

  @ArchTest
  static void onlyAccountsLooksUpUsersAndGroups(JavaClasses product) throws IOException {
    assertThat(withText(product, "getent|/etc/(passwd|group)")).isEmpty();
    assertThat(product.get(LibC.class).getFieldAccessesToSelf())
        .filteredOn(access -> access.getName().matches("GET(PW|GR).*"))
        .extracting(access -> access.getOriginOwner().getName())
        .containsOnly(LibC.class.getName(), Accounts.class.getName());
  }

  /** The classes with such a string constant, or template of a concatenation. */
  private static List<String> withText(JavaClasses product, String regex) throws IOException {
    Pattern pattern = Pattern.compile(regex);
    List<String> found = new ArrayList<>();
    for (JavaClass type : product) {
      try (InputStream bytes = type.getSource().orElseThrow().getUri().toURL().openStream()) {
        for (PoolEntry entry : ClassFile.of().parse(bytes.readAllBytes()).constantPool()) {
          if (entry instanceof StringEntry text && pattern.matcher(text.stringValue()).matches()) {
            found.add(type.getName());
            break;
          }
        }
      }
    }
    return found;
  }
}
