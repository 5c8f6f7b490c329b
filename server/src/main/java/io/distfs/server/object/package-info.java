/** Object stores. The only user of the AWS SDK. */
@NullMarked
package io.distfs.server.object;

import org.jspecify.annotations.NullMarked;
