/** The audit log in words. The state machine must not use it: its wording may change. */
@NullMarked
package io.distfs.rules.audit;

import org.jspecify.annotations.NullMarked;
