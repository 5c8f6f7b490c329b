/**
 * Sends the journaled changes of a dead daemon or an ended session. Not part of the supported API.
 */
@NullMarked
package io.distfs.client.replay;

import org.jspecify.annotations.NullMarked;
