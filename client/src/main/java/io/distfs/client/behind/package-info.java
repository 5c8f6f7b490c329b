/** Changes whose callers do not wait for the servers: their order, their age, and their end. */
@NullMarked
package io.distfs.client.behind;

import org.jspecify.annotations.NullMarked;
