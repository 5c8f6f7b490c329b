/**
 * What mounts, locks and calls look like to an administrator. Internal: not part of the supported
 * client API.
 */
@NullMarked
package io.distfs.shared.inspect;

import org.jspecify.annotations.NullMarked;
