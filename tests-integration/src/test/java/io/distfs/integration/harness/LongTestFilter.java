package io.distfs.integration.harness;

import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.platform.engine.FilterResult;
import org.junit.platform.engine.TestDescriptor;
import org.junit.platform.engine.TestTag;
import org.junit.platform.engine.support.descriptor.MethodSource;
import org.junit.platform.launcher.PostDiscoveryFilter;

/**
 * Admits all short tests, and of those tagged {@code full} only a selection. Failsafe cannot select
 * so, and in an execution of its own a single long test would leave a processor idle. JUnit finds
 * it as a service. Immutable.
 */
public final class LongTestFilter implements PostDiscoveryFilter {
  private static final TestTag FULL = TestTag.create("full");

  /** Null admits every test. */
  private final @Nullable List<String> selection;

  public LongTestFilter() {
    this(System.getProperty("distfs.slice", ""));
  }

  /** Takes entries of the form CLASS or CLASS#METHOD, with commas; or nothing, for all tests. */
  public LongTestFilter(String selection) {
    this.selection = selection.isEmpty() ? null : List.of(selection.split(",", -1));
  }

  @Override
  public FilterResult apply(TestDescriptor test) {
    if (selection == null
        || !test.getTags().contains(FULL)
        || !(test.getSource().orElse(null) instanceof MethodSource method)) {
      return FilterResult.included(null);
    }
    String type = method.getJavaClass().getSimpleName();
    return FilterResult.includedIf(
        selection.contains(type) || selection.contains(type + "#" + method.getMethodName()));
  }
}
