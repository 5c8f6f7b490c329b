/** Internal, not part of the client API: the measured throughput and progress of uploads. */
@NullMarked
package io.distfs.client.uplink;

import org.jspecify.annotations.NullMarked;
