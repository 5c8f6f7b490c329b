/**
 * Walks the replicated state to plan the commands of the leader's background tasks. A plan changes
 * nothing, and the state machine validates it again.
 */
@NullMarked
package io.distfs.rules.plan;

import org.jspecify.annotations.NullMarked;
