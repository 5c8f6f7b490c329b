/** What the gRPC services share: sockets, error codes, and checks of requests. */
@NullMarked
package io.distfs.csi.rpc;

import org.jspecify.annotations.NullMarked;
