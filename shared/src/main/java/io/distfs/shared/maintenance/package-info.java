/** Messages of the maintenance commands. Internal: not part of the supported client API. */
@NullMarked
package io.distfs.shared.maintenance;

import org.jspecify.annotations.NullMarked;
