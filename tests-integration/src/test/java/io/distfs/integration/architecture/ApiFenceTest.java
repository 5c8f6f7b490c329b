package io.distfs.integration.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import io.distfs.client.vfs.Vfs;
import io.distfs.shared.runtime.Scheduler;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.slf4j.Logger;

/** The check behind {@link SupportedApiTest} finds an internal type wherever a caller sees it. */
class ApiFenceTest {
  abstract static class Leaky implements Supplier<Scheduler> {
    public @Nullable Scheduler field;

    protected Leaky(Scheduler scheduler) {}

    public abstract Scheduler result();

    protected abstract void parameter(Scheduler scheduler);

    public abstract Scheduler[][] array();

    public abstract Map<String, List<Scheduler>[]> argument();

    public abstract void upper(List<? extends Scheduler> schedulers);

    public abstract void lower(Consumer<? super Scheduler> consumer);

    public abstract <T extends Scheduler> T bound(T scheduler);
  }

  sealed interface Sealed {
    void fail() throws Failure;

    Logger library();
  }

  non-sealed interface Subtype extends Sealed {}

  static final class Failure extends Exception {
    private static final long serialVersionUID = 1;
  }

  abstract static class Clean {
    public abstract <T extends Comparable<T>> T call(T key, List<Vfs> supported, int[] numbers)
        throws SQLException;

    abstract Scheduler packagePrivate();
  }

  @Test
  void internalTypeIsFoundInEveryPartOfASignature() {
    List<String> members =
        List.of(
            "super",
            "field",
            "new",
            "result",
            "parameter",
            "array",
            "argument",
            "upper",
            "lower",
            "bound");
    assertThat(ApiFence.leaks(Leaky.class))
        .hasSameElementsAs(
            members.stream()
                .map(
                    member ->
                        "ApiFenceTest.Leaky#" + member + " names " + Scheduler.class.getName())
                .toList());
  }

  @Test
  void exceptionsSubtypesAndLibrariesAreFound() {
    assertThat(ApiFence.leaks(Sealed.class))
        .containsExactly(
            "ApiFenceTest.Sealed#fail names " + Failure.class.getCanonicalName(),
            "ApiFenceTest.Sealed#library names org.slf4j.Logger",
            "ApiFenceTest.Sealed#permits names " + Subtype.class.getCanonicalName());
  }

  @Test
  void supportedTypesJdkTypesAndHiddenMembersPass() {
    assertThat(ApiFence.leaks(Clean.class)).isEmpty();
  }
}
