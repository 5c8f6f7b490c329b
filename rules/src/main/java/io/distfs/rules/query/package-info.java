/**
 * Read-only views of the replicated state: responses to queries, and the facts that servers need.
 * Uses only rows.
 */
@NullMarked
package io.distfs.rules.query;

import org.jspecify.annotations.NullMarked;
