/** The Controller service: volumes and snapshots as directories of the filesystem. */
@NullMarked
package io.distfs.csi.controller;

import org.jspecify.annotations.NullMarked;
