/**
 * Health codes, and the pure function that finds them. Internal: not part of the supported client
 * API.
 */
@NullMarked
package io.distfs.shared.health;

import org.jspecify.annotations.NullMarked;
