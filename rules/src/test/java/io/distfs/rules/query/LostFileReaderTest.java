package io.distfs.rules.query;

import static org.assertj.core.api.Assertions.assertThat;

import io.distfs.rules.apply.Scenario;
import io.distfs.rules.row.Level;
import io.distfs.shared.error.Errno;
import io.distfs.shared.fs.BlockInfo;
import io.distfs.shared.fs.ByteString;
import io.distfs.shared.fs.FileName;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.id.ServerId;
import io.distfs.shared.message.Answer;
import io.distfs.shared.message.HealingChange;
import io.distfs.shared.message.LostCopies;
import io.distfs.shared.message.Mutation;
import io.distfs.shared.message.Query;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Which files an administrator has to restore. */
final class LostFileReaderTest {
  private static final ServerId THREE = new ServerId(3);

  private final Scenario scenario = new Scenario();

  LostFileReaderTest() {
    scenario.system(new Mutation.RaiseLevel(Level.HIGHEST));
    scenario.system(new Mutation.IndexLinks());
    scenario.writeBlock(scenario.create(InodeId.ROOT, "safe"), 0, 100);
  }

  private BlockInfo writeToThirdServer(InodeId file) {
    BlockInfo block = scenario.block(100).withServers(List.of(THREE), 1);
    scenario.ok(Scenario.write(file, List.of(Scenario.extent(0, 100, block, 0)), block));
    return block;
  }

  private void heal(HealingChange change) {
    assertThat(scenario.system(new Mutation.Heal(change)).errno()).isEqualTo(Errno.OK);
  }

  private List<String> lost() {
    List<String> paths = new ArrayList<>();
    ByteString position = ByteString.EMPTY;
    do {
      var page = (Answer.LostFiles) scenario.ask(new Query.ListLostFiles(position));
      page.paths().forEach(path -> paths.add(FileName.printable(path.toByteArray())));
      position = page.position();
    } while (position.length() > 0);
    return paths;
  }

  @Test
  void everyFileOfAServerThatIsOutIsNamedUntilItReturns() {
    List<String> written = new ArrayList<>();
    for (int i = 0; i < 3 * Answer.LostFiles.PATHS_MAX + 1; i++) {
      writeToThirdServer(scenario.create(InodeId.ROOT, "f" + i));
      written.add("/f" + i);
    }
    assertThat(lost()).isEmpty();
    heal(new HealingChange.SetOut(THREE, true));
    assertThat(lost()).isEqualTo(written);
    heal(new HealingChange.SetOut(THREE, false));
    assertThat(lost()).isEmpty();
  }

  @Test
  void damagedFileThatOnlyASnapshotShowsIsNamedThere() {
    InodeId file = scenario.create(InodeId.ROOT, "old");
    BlockInfo block = writeToThirdServer(file);
    scenario.ok(new Mutation.TakeSnapshot(InodeId.ROOT, FileName.of("s")));
    scenario.writeBlock(file, 0, 100);
    heal(new HealingChange.MarkBad(new LostCopies(THREE, List.of(block.block()))));
    assertThat(lost()).containsExactly("/.snapshots/s/old");

    scenario.ok(new Mutation.DeleteSnapshot(InodeId.ROOT, FileName.of("s")));
    assertThat(lost()).as("while its rows wait to be purged").isEmpty();
  }

  @Test
  void positionOfAnotherTableIsRefused() {
    assertThat(scenario.ask(new Query.ListLostFiles(ByteString.of("x"))))
        .isEqualTo(new Answer.Refused(Errno.EINVAL));
  }
}
