/** Whether a crash leaves a tree as it was at one moment, by the record of all calls before it. */
@NullMarked
package io.distfs.integration.crash;

import org.jspecify.annotations.NullMarked;
