package io.distfs.integration.architecture;

import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchRule;

/** One library, one package: each third-party library is spoken to in one place only. */
@AnalyzeClasses(packages = "io.distfs", importOptions = ProductOnly.class)
class LibraryHomeTest {
  private static final String NETTY = "io.netty..";
  private static final String TLS = "javax.net.ssl..";
  private static final String[] JRAFT = {"com.alipay..", "com.lmax.."};
  private static final String PROTOBUF = "com.google.protobuf..";
  private static final String[] GRPC = {"io.grpc..", "com.google.common.."};
  private static final String AWS_SDK = "software.amazon..";
  private static final String CODECS = "io.airlift.compress..";
  private static final String CODER = "org.apache.hadoop.io.erasurecode..";
  private static final String BITMAPS = "org.roaringbitmap..";
  private static final String ROCKSDB = "org.rocksdb..";
  private static final String[] JNR = {"jnr..", "com.kenai.jffi..", "ru.serce.jnrfuse.."};
  private static final String PROMETHEUS = "io.prometheus..";
  private static final String JACKSON = "tools.jackson..";
  private static final String PICOCLI = "picocli..";
  private static final String TEXT_READERS = "org.apache.commons.io.input..";
  private static final String FILE_TREES = "org.apache.commons.io.file..";
  private static final String LOGBACK = "ch.qos.logback..";

  @ArchTest
  static final ArchRule nettyLivesInTheTransport =
      home("io.distfs.shared.[transport|http]..", NETTY);

  @ArchTest
  static final ArchRule tlsLivesWithItsConnections =
      noClasses()
          .that()
          .resideOutsideOfPackages(
              "io.distfs.shared.[transport|http]..",
              "io.distfs.server.object..",
              "io.distfs.csi.server..")
          .should()
          .dependOnClassesThat()
          .resideInAPackage(TLS);

  @ArchTest static final ArchRule awsSdkLivesInObject = home("io.distfs.server.object..", AWS_SDK);

  /** They read the environment and ~/.aws, and query the instance metadata service. */
  @ArchTest
  static final ArchRule awsDefaultProvidersAreNotUsed =
      noClasses()
          .should()
          .dependOnClassesThat()
          .haveNameMatching(
              "software\\.amazon\\..*((?<!\\.Static|\\.Aws)CredentialsProvider|ProviderChain"
                  + "|RegionProvider|TokenProvider|ProfileFileSupplier|E[Cc]2Metadata).*")
          .orShould()
          .accessTargetWhere(
              DescribedPredicate.describe(
                  "it makes the SDK configure itself",
                  access ->
                      access
                          .getTarget()
                          .getFullName()
                          .matches(
                              ".*\\.(S3(Async)?Client.create|ProfileFile.default|DefaultsMode.AUTO).*")));

  @ArchTest
  static final ArchRule prometheusLivesInMetrics = home("io.distfs.shared.metrics..", PROMETHEUS);

  @ArchTest
  static final ArchRule pureCodeHasNoInstruments =
      noClasses()
          .that()
          .resideInAnyPackage("io.distfs.rules..", "io.distfs.server.lease..")
          .or()
          .haveSimpleNameEndingWith("Planner")
          .should()
          .dependOnClassesThat()
          .resideInAPackage("io.distfs.shared.metrics..");

  @ArchTest
  static final ArchRule jraftLivesInTheRaftPackage = home("io.distfs.server.raft..", JRAFT);

  /** The Raft log lay in RocksDB too. */
  @ArchTest
  static final ArchRule protobufLivesWithJraftAndGrpc =
      home("io.distfs.[server.raft|csi]..", PROTOBUF);

  /** Only distfs-csi has these on its class path. */
  @ArchTest static final ArchRule grpcLivesInTheDriver = home("io.distfs.csi..", GRPC);

  @ArchTest
  static final ArchRule rocksDbLivesInTheStore =
      noClasses()
          .that()
          .resideOutsideOfPackage("io.distfs.server.store..")
          .and()
          .doNotHaveFullyQualifiedName("io.distfs.server.raft.OldLog")
          .should()
          .dependOnClassesThat()
          .resideInAPackage(ROCKSDB);

  @ArchTest
  static final ArchRule codecsLiveInCompress = home("io.distfs.shared.compress..", CODECS);

  @ArchTest static final ArchRule theCoderLivesInCoding = home("io.distfs.server.coding..", CODER);

  @ArchTest static final ArchRule bitmapsLiveInLease = home("io.distfs.server.lease..", BITMAPS);

  @ArchTest static final ArchRule jnrLivesInItsAdapter = home("io.distfs.mount.jnr..", JNR);

  @ArchTest
  static final ArchRule jacksonLivesInConfigAndJson =
      noClasses()
          .that()
          .resideOutsideOfPackages("io.distfs.shared.config..", "io.distfs.shared.json..")
          .should()
          .dependOnClassesThat()
          .resideInAPackage(JACKSON);

  @ArchTest static final ArchRule picocliLivesInCommands = home("io.distfs..command..", PICOCLI);

  @ArchTest
  static final ArchRule logbackIsSetUpInLoggingPackages = home("io.distfs..logging..", LOGBACK);

  @ArchTest
  static final ArchRule textReadersLiveInInput = home("io.distfs.shared.input..", TEXT_READERS);

  @ArchTest static final ArchRule fileTreesLiveInFile = home("io.distfs.shared.file..", FILE_TREES);

  /** What only came along with another library (commons-lang3, metrics, asm, ...) is nobody's. */
  @ArchTest
  static final ArchRule nothingElseIsUsed =
      classes()
          .should()
          .onlyDependOnClassesThat(
              resideInAnyPackage(
                      "java..",
                      "javax.crypto..",
                      "com.sun.management..", // the JDK's, of module jdk.management
                      "io.distfs..",
                      "org.jspecify..",
                      "com.google.errorprone.annotations..",
                      "org.slf4j..",
                      NETTY,
                      TLS,
                      AWS_SDK,
                      ROCKSDB,
                      JACKSON,
                      CODECS,
                      CODER,
                      BITMAPS,
                      PROMETHEUS,
                      PICOCLI,
                      TEXT_READERS,
                      FILE_TREES,
                      PROTOBUF,
                      LOGBACK)
                  .or(resideInAnyPackage(GRPC))
                  .or(resideInAnyPackage(JRAFT))
                  .or(resideInAnyPackage(JNR))
                  .or(arraysOfPrimitives()));

  private static ArchRule home(String home, String... library) {
    return noClasses()
        .that()
        .resideOutsideOfPackage(home)
        .should()
        .dependOnClassesThat()
        .resideInAnyPackage(library);
  }

  private static DescribedPredicate<JavaClass> arraysOfPrimitives() {
    return DescribedPredicate.describe(
        "primitives and their arrays", type -> type.getBaseComponentType().isPrimitive());
  }
}
