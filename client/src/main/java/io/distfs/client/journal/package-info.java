/** What a mount records for the process that succeeds it. Not part of the supported API. */
@NullMarked
package io.distfs.client.journal;

import org.jspecify.annotations.NullMarked;
