/**
 * The client's view of the namespace: {@code MetadataCache} owns what is cached, {@code Resolver}
 * reads through it, and {@code Mutator} makes changes. Internal: not part of the supported API.
 */
@NullMarked
package io.distfs.client.namespace;

import org.jspecify.annotations.NullMarked;
