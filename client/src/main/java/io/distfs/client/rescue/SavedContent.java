package io.distfs.client.rescue;

import io.distfs.client.content.Ranges;
import io.distfs.client.meta.MetaSession;
import io.distfs.shared.id.InodeId;
import java.nio.file.Path;
import java.util.List;

/**
 * Rescued bytes of one file that the servers refused, and may accept later. Immutable.
 *
 * @param path of the file, for messages
 * @param copy the local file that has the bytes at their offsets
 */
public record SavedContent(
    InodeId inode, String path, Base base, Path copy, List<Ranges.Range> ranges) {
  /**
   * The content that the bytes belong on top of. A predicted version counts only in its session.
   */
  public record Base(MetaSession session, long version) {}
}
