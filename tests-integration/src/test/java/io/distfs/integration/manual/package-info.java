/** Generates the reference pages, and checks the manual against itself and the sources. */
@NullMarked
package io.distfs.integration.manual;

import org.jspecify.annotations.NullMarked;
