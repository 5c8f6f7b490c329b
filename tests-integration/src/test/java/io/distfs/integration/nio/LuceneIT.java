package io.distfs.integration.nio;

import static org.assertj.core.api.Assertions.assertThat;

import io.distfs.client.nio.DistfsFileSystemProvider;
import io.distfs.integration.harness.TestCluster;
import java.io.IOException;
import java.net.URI;
import java.nio.channels.FileChannel;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.stream.Collectors;
import org.apache.lucene.document.Document;
import org.apache.lucene.document.Field;
import org.apache.lucene.document.TextField;
import org.apache.lucene.index.CheckIndex;
import org.apache.lucene.index.DirectoryReader;
import org.apache.lucene.index.IndexWriter;
import org.apache.lucene.index.IndexWriterConfig;
import org.apache.lucene.index.Term;
import org.apache.lucene.search.IndexSearcher;
import org.apache.lucene.search.TermQuery;
import org.apache.lucene.store.Directory;
import org.apache.lucene.store.NIOFSDirectory;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Lucene, unmodified, keeps an index through the provider while the leader is killed. */
@Tag("any-user")
class LuceneIT {
  private static final int BATCHES = 12;
  private static final int DOCUMENTS = 500;

  @TempDir private Path folder;

  @Test
  void theIndexIsIntactAfterTheLeaderIsKilled() throws IOException {
    try (TestCluster cluster = TestCluster.start(folder, 3)) {
      URI uri = URI.create("distfs://" + cluster.servers().getFirst().address());
      Map<String, String> environment = Map.of("servers", cluster.addresses());
      try (FileSystem files = FileSystems.newFileSystem(uri, environment);
          Directory directory = new NIOFSDirectory(files.getPath("/index"));
          IndexWriter writer =
              new IndexWriter(directory, new IndexWriterConfig().setMaxBufferedDocs(200))) {
        SplittableRandom random = new SplittableRandom(1);
        for (int document = 0; document < BATCHES * DOCUMENTS; document++) {
          long _ = writer.addDocument(document(document, random));
          if (document == BATCHES * DOCUMENTS / 2 + DOCUMENTS / 2) {
            cluster.leader().kill();
          } else if (document % DOCUMENTS == 0) {
            long _ = writer.commit();
          }
        }
        requireLockedFor(uri, environment);
        writer.forceMerge(1);
      }
      try (FileSystem files = FileSystems.newFileSystem(uri, environment);
          Directory directory = new NIOFSDirectory(files.getPath("/index"));
          CheckIndex check = new CheckIndex(directory);
          DirectoryReader reader = DirectoryReader.open(directory)) {
        check.setLevel(CheckIndex.Level.MIN_LEVEL_FOR_SLOW_CHECKS);
        assertThat(check.checkIndex().clean).isTrue();
        assertThat(new IndexSearcher(reader).count(new TermQuery(new Term("text", "odd"))))
            .isEqualTo(BATCHES * DOCUMENTS / 2);
      }
      cluster.startAll();
    }
  }

  /** Lucene's lock has outlasted the failover. */
  private static void requireLockedFor(URI uri, Map<String, String> environment)
      throws IOException {
    try (FileSystem other = new DistfsFileSystemProvider().newFileSystem(uri, environment);
        FileChannel lock =
            FileChannel.open(
                other.getPath("/index", IndexWriter.WRITE_LOCK_NAME), StandardOpenOption.WRITE)) {
      assertThat(lock.tryLock()).isNull();
    }
  }

  private static Document document(int number, SplittableRandom random) {
    String words =
        random.longs(80, 0, 1 << 20).mapToObj(Long::toHexString).collect(Collectors.joining(" "));
    Document document = new Document();
    document.add(new TextField("text", (number % 2 == 1 ? "odd " : "") + words, Field.Store.YES));
    return document;
  }
}
