/**
 * Acknowledged changes that reached no server, and the calls that report them. Start at {@link
 * io.distfs.client.loss.LossLedger}.
 */
@NullMarked
package io.distfs.client.loss;

import org.jspecify.annotations.NullMarked;
