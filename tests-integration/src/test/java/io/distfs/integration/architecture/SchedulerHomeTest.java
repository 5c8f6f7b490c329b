package io.distfs.integration.architecture;

import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.AccessTarget.CodeUnitAccessTarget;
import com.tngtech.archunit.core.domain.JavaAccess;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchRule;
import io.distfs.integration.harness.Checkout;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/** Code that the simulation runs takes time, threads, locks and chance from the scheduler. */
@AnalyzeClasses(packages = "io.distfs", importOptions = ProductOnly.class)
class SchedulerHomeTest {
  /** The scheduler itself, and what the simulation never runs or replaces. */
  private static final Pattern EXEMPT =
      anyOf(
          "shared.runtime..*",
          // Netty, and the keys that its TLS checks
          "shared.(transport|http|key)..*",
          // JRaft, its log, RocksDB and mapped files
          "server.(raft|wal|store|block.medium)..*",
          // Reading the block files of a server on the same machine
          "client.block.Local.*",
          // Its threads never end, so the idle time that it passes to the JDK is unused
          "shared.metrics.MeasuredPool",
          // Of the mount's adapters, only the policy for files is simulated
          "mount.adapter.(DirectoryNodes|KilledCallers|NotificationPool|ProcessIds).*",
          "mount.adapter.ProcReads.*",
          // Commands, and what only they use
          "server.(command|setup|recovery)..*",
          "client.(admin|machine)..*",
          "shared.(workload|signal|logging|libc)..*");

  /** As owner.name(parameter types), with simple names. */
  private static final Pattern BANNED =
      anyOf(
          "System.(nanoTime|currentTimeMillis).*",
          "(Instant|Local.*|Zoned.*|Offset.*).now.*",
          "(Clock|InstantSource).system.*",
          "BootClock..*",
          "Thread.(<init>|of.*|sleep|startVirtualThread|yield).*",
          "Thread.join[(].+[)]",
          "Object.(wait|notify).*",
          "LockSupport.park(Nanos|Until).*",
          "Condition.await(Nanos|Until).*",
          "(Scheduled.*Executor|ForkJoinPool|Timer).<init>.*",
          "ForkJoinPool.commonPool.*",
          "Executors.new(.*Scheduled|Cached|VirtualThread|WorkStealing).*",
          "Executors.new.*(?<!ThreadFactory)[)]",
          "CompletableFuture..*Async.*(?<!Executor)[)]",
          "(?!Scheduled|TimeUnit).*[(].*TimeUnit.*[)]",
          "TimeUnit.(sleep|timed).*",
          ".*[.]parallel(Stream)?[(][)]",
          "(Reentrant.*|Stamped)Lock.<init>.*",
          "(Random|SplittableRandom).<init>[(][)]",
          "(ThreadLocalRandom.current|Math.random|UUID.randomUUID|RandomGenerator.getDefault).*",
          "Collections.shuffle[(]List[)]");

  private static final DescribedPredicate<JavaClass> SIMULATED =
      resideInAnyPackage(
              "io.distfs.shared..",
              "io.distfs.rules..",
              "io.distfs.server..",
              "io.distfs.client..",
              "io.distfs.backup..",
              "io.distfs.mount.adapter..",
              "io.distfs.mount.pagecache..")
          .and(DescribedPredicate.describe("are not exempt", type -> !isExempt(type.getName())));

  private static final DescribedPredicate<JavaAccess<?>> BYPASSES =
      DescribedPredicate.describe("it bypasses the scheduler", SchedulerHomeTest::bypasses);

  @ArchTest
  static final ArchRule nothingBypassesTheScheduler =
      noClasses().that(SIMULATED).should().accessTargetWhere(BYPASSES);

  /** A JVM thread resumes the waiters of a monitor, at a time that no seed decides. */
  @ArchTest
  static void nothingIsSynchronized(JavaClasses product) throws IOException {
    Pattern keyword = Pattern.compile("(?m)^[^*/\\n]*\\bsynchronized\\b");
    for (String module : List.of("shared", "rules", "server", "client", "backup", "fuse-mount")) {
      Path sources = Checkout.file(module).resolve("src/main/java");
      for (JavaClass type : product.that(SIMULATED)) {
        Path file = sources.resolve(type.getName().replace('.', '/') + ".java");
        if (Files.exists(file)) {
          assertThat(keyword.matcher(Files.readString(file)).find())
              .as("%s synchronizes", file)
              .isFalse();
        }
      }
    }
  }

  @Test
  void eachKindOfBypassIsFound() {
    JavaClass offender = new ClassFileImporter().importClass(Offender.class);
    assertThat(offender.getAccessesFromSelf().stream().filter(BYPASSES).map(JavaAccess::getName))
        .containsExactlyInAnyOrder(
            "nanoTime", "now", "ofVirtual", "orTimeout", "runAsync", "<init>", "<init>");
  }

  private static final class Offender {
    @SuppressWarnings("UnusedMethod") // only its byte code is read
    List<Object> all() {
      Supplier<Instant> clock = Instant::now;
      return List.of(
          System.nanoTime(),
          clock,
          Thread.ofVirtual(),
          CompletableFuture.runAsync(() -> {}).orTimeout(1, TimeUnit.SECONDS),
          new ReentrantLock(),
          new Random(),
          new Random(1));
    }
  }

  private static boolean isExempt(String type) {
    return EXEMPT.matcher(type.substring("io.distfs.".length())).matches();
  }

  private static boolean bypasses(JavaAccess<?> access) {
    JavaClass owner = access.getTargetOwner();
    if (!(access.getTarget() instanceof CodeUnitAccessTarget target)
        || !(owner.getName().startsWith("java.") || owner.getSimpleName().equals("BootClock"))) {
      return false;
    }
    String parameters =
        target.getRawParameterTypes().stream()
            .map(JavaClass::getSimpleName)
            .collect(Collectors.joining(","));
    return BANNED
        .matcher("%s.%s(%s)".formatted(owner.getSimpleName(), target.getName(), parameters))
        .matches();
  }

  private static Pattern anyOf(String... patterns) {
    return Pattern.compile(String.join("|", patterns));
  }
}
