/** Who waits for locks, and who is told when: pure, the leader's memory. */
@NullMarked
package io.distfs.rules.lock;

import org.jspecify.annotations.NullMarked;
