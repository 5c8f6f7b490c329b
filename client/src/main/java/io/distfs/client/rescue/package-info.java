/**
 * Internal, not part of the client API: acknowledged changes that cannot be delivered. Their
 * content is saved locally, and the next change of each affected inode fails.
 */
@NullMarked
package io.distfs.client.rescue;

import org.jspecify.annotations.NullMarked;
