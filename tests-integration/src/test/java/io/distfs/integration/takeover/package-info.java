/** Mounts whose daemon is replaced or killed. */
@NullMarked
package io.distfs.integration.takeover;

import org.jspecify.annotations.NullMarked;
