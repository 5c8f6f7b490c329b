/** The read-only checks and the support bundle of {@code distfs doctor}. */
@NullMarked
package io.distfs.cli.doctor;

import org.jspecify.annotations.NullMarked;
