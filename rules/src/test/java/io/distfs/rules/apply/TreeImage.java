package io.distfs.rules.apply;

import static org.assertj.core.api.Assertions.assertThat;

import io.distfs.rules.query.NamespaceReader;
import io.distfs.rules.query.Space;
import io.distfs.rules.row.MetaReader;
import io.distfs.shared.fs.Attributes;
import io.distfs.shared.fs.ByteString;
import io.distfs.shared.fs.DirectoryEntry;
import io.distfs.shared.fs.Extent;
import io.distfs.shared.fs.FileType;
import io.distfs.shared.fs.InlineSegment;
import io.distfs.shared.fs.Segment;
import io.distfs.shared.fs.Versions;
import io.distfs.shared.id.BlockId;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.id.SnapshotIds;
import io.distfs.shared.message.Answer;
import io.distfs.shared.message.Query;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;

/** Reads a whole tree through queries, as a client would, into values that can be compared. */
final class TreeImage {
  private static final int PAGE = 3;

  private final NamespaceReader reader;
  private final Function<BlockId, String> blocks;
  private final Map<String, Node> nodes = new TreeMap<>();

  /**
   * An inode under its live id and without what changes in place: its atime, and the traces of
   * packing.
   */
  record Node(
      InodeId inode, List<Object> attributes, Map<ByteString, Answer> xattrs, String data) {}

  private TreeImage(MetaReader state, Function<BlockId, String> blocks) {
    this.reader = new NamespaceReader(state);
    this.blocks = blocks;
  }

  /** By path, with one character per byte of a block. */
  static Map<String, Node> of(MetaReader state, InodeId top, Function<BlockId, String> blocks) {
    TreeImage image = new TreeImage(state, blocks);
    image.add("", ((Answer.Node) image.ask(new Query.GetAttributes(top))).attributes());
    return image.nodes;
  }

  private Answer ask(Query query) {
    return reader.answer(query, new Space(0, 0));
  }

  private void add(String path, Attributes of) {
    InodeId inode = of.inode();
    Map<ByteString, Answer> xattrs = new HashMap<>();
    for (ByteString name : ((Answer.Names) ask(new Query.ListXattrs(inode))).names()) {
      xattrs.put(name, ask(new Query.GetXattr(inode, name)));
    }
    List<Object> attributes =
        List.of(
            of.mode(),
            of.nlink(),
            of.size(),
            of.version() % Versions.PACK_STEP,
            of.content().version() % Versions.PACK_STEP,
            of.content().allocatedBytes(),
            of.times().ctime());
    String data = of.type() == FileType.REGULAR ? data(of) : "";
    assertThat(nodes.put(path, new Node(SnapshotIds.live(inode), attributes, xattrs, data)))
        .isNull();
    long cookie = 0;
    for (boolean end = of.type() != FileType.DIRECTORY; !end; ) {
      var page = (Answer.Listing) ask(new Query.ReadDirectory(inode, cookie, PAGE, true));
      for (DirectoryEntry entry : page.entries()) {
        var found = (Answer.Chain) ask(new Query.Lookup(inode, List.of(entry.name()), 1));
        assertThat(found.page()).isEqualTo(List.of(entry));
        add(path + "/" + entry.name(), found.steps().getFirst());
        cookie = entry.cookie();
      }
      end = page.end();
    }
  }

  private String data(Attributes file) {
    StringBuilder data = new StringBuilder();
    for (Segment segment :
        ((Answer.Map) ask(new Query.GetFileMap(file.inode(), 0, 1 << 20))).map().segments()) {
      data.repeat('.', (int) segment.offset() - data.length());
      switch (segment) {
        case Extent extent ->
            data.append(
                blocks.apply(extent.block()),
                extent.blockOffset(),
                extent.blockOffset() + extent.length());
        case InlineSegment inline ->
            data.append(new String(inline.data().toByteArray(), StandardCharsets.ISO_8859_1));
      }
    }
    return data.toString();
  }
}
