/** The settings of directories, users and groups. */
@NullMarked
package io.distfs.shared.setting;

import org.jspecify.annotations.NullMarked;
