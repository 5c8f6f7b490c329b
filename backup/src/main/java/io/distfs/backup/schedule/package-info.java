/** The leader's scheduled backups: their retention, their checks and their health. */
@NullMarked
package io.distfs.backup.schedule;

import org.jspecify.annotations.NullMarked;
