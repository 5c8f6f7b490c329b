/** Storage classes: finds cold data, packs it and moves it. */
@NullMarked
package io.distfs.server.tier;

import org.jspecify.annotations.NullMarked;
