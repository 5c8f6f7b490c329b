/**
 * Tests on real mounts that neither break nor reconfigure their cluster, and so can borrow the
 * {@link io.distfs.integration.sharedcluster.SharedCluster}. Classes run in the order of their
 * qualified names, so one package keeps them consecutive.
 */
@NullMarked
package io.distfs.integration.sharedcluster;

import org.jspecify.annotations.NullMarked;
