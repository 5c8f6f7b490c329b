/** Checks of the test suite itself: every test runs at some time, and every check can fail. */
@NullMarked
package io.distfs.integration.suite;

import org.jspecify.annotations.NullMarked;
