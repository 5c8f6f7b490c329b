/** The CSI driver over gRPC, and the image and the chart under a real kubelet. */
@NullMarked
package io.distfs.integration.volumes;

import org.jspecify.annotations.NullMarked;
