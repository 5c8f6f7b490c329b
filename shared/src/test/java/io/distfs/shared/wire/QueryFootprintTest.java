package io.distfs.shared.wire;

import static io.distfs.shared.wire.Values.DIRECTORY;
import static io.distfs.shared.wire.Values.DIRECTORY_ID;
import static io.distfs.shared.wire.Values.FILE;
import static io.distfs.shared.wire.Values.FILE_ID;
import static io.distfs.shared.wire.Values.NAME;
import static org.assertj.core.api.Assertions.assertThat;

import io.distfs.shared.error.Errno;
import io.distfs.shared.fs.ByteString;
import io.distfs.shared.fs.DirectoryEntry;
import io.distfs.shared.fs.FileType;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.message.Answer;
import io.distfs.shared.message.Query;
import io.distfs.shared.message.QueryFootprint;
import java.util.List;
import org.junit.jupiter.api.Test;

/** In this package for its samples of every query. */
final class QueryFootprintTest {
  private static final Answer GONE = new Answer.Refused(Errno.ESTALE);

  @Test
  void inodeThatIsGoneIsCachedButNeverLeased() {
    assertThat(ReplySamples.queries().values())
        .map(QueryFootprint::of)
        .allSatisfy(
            footprint -> {
              assertThat(footprint.leasable(GONE)).isEmpty();
              assertThat(footprint.cached(GONE))
                  .hasSize(footprint.takesLeases() ? footprint.inodes().size() : 0);
            });
  }

  @Test
  void missingExtendedAttributeIsLeased() {
    var footprint = QueryFootprint.of(new Query.GetXattr(FILE_ID, ByteString.of("user.k")));

    assertThat(footprint.leasable(new Answer.Refused(Errno.ENODATA))).containsExactly(FILE_ID);
  }

  @Test
  void lookupLeasesItsBaseOnlyIfThatWasSearched() {
    var footprint = QueryFootprint.of(new Query.Lookup(DIRECTORY_ID, List.of(NAME), 0));

    assertThat(footprint.leasable(new Answer.Chain(List.of(FILE), Errno.OK, List.of())))
        .containsExactly(DIRECTORY_ID, FILE_ID);
    assertThat(footprint.leasable(new Answer.Chain(List.of(), Errno.ENOENT, List.of())))
        .containsExactly(DIRECTORY_ID);
    assertThat(footprint.leasable(new Answer.Chain(List.of(), Errno.ENOTDIR, List.of()))).isEmpty();
  }

  @Test
  void prefetchCoversNeitherOmittedDirectoriesNorBareEntries() {
    var footprint = QueryFootprint.of(new Query.GetNames(List.of(DIRECTORY_ID, InodeId.ROOT)));
    var bare =
        new DirectoryEntry(NAME, DirectoryEntry.FIRST_COOKIE, FILE_ID, FileType.REGULAR, null);
    Answer answer =
        new Answer.Listings(
            List.of(new Answer.Listing(DIRECTORY, InodeId.ROOT, List.of(bare), true)));

    assertThat(footprint.cached(answer)).containsExactly(DIRECTORY_ID);
    assertThat(footprint.leasable(answer)).containsExactly(DIRECTORY_ID);
  }

  @Test
  void queryWithoutLeasesCanStillDependOnWriteBehind() {
    var footprint = QueryFootprint.of(new Query.GetPath(FILE_ID));

    assertThat(footprint.takesLeases()).isFalse();
    assertThat(footprint.inodes()).containsExactly(FILE_ID);
  }
}
