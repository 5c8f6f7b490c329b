package io.distfs.integration.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.distfs.client.journal.StateJournal;
import io.distfs.client.journal.StateRecord;
import io.distfs.client.loss.LossLedger;
import io.distfs.client.rescue.Rescue;
import io.distfs.shared.fs.ByteRange;
import io.distfs.shared.fs.ByteString;
import io.distfs.shared.fs.FileName;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.libc.Accounts;
import io.distfs.shared.message.Footprint;
import io.distfs.shared.transport.Payload;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Who can read what root's mount has rescued. */
class RescueOwnersIT {
  private static final int ALICE = 61_000;
  private static final int BOB = 61_001;

  @TempDir private Path top;

  @BeforeEach
  void openTheTop() throws IOException {
    assumeTrue(Accounts.own() == Accounts.ROOT, "needs root");
    setMode(top, "rwxr-xr-x");
  }

  @Test
  void eachUserReadsTheirOwnFilesAndNoNameOfAnother() throws Exception {
    rescue(top.resolve("new/rescue"));

    assertThat(readableBy(ALICE))
        .containsPattern("uid61000-\\d+/complete/diary:data")
        .containsPattern("manifest.json:.*\\./diary")
        .doesNotContain("taxes");
    assertThat(readableBy(BOB)).contains("/complete/taxes:data").doesNotContain("diary");
  }

  @Test
  void aPrivateParentIsOpenedOnlyIfItHoldsNothingElse() throws Exception {
    Path shared = Files.createDirectory(top.resolve("shared"));
    Files.createDirectory(shared.resolve("notes"));
    Path dedicated = Files.createDirectory(top.resolve("dedicated"));
    Files.createDirectory(dedicated.resolve("distfs-rescue-1"));
    for (Path parent : List.of(shared, dedicated)) {
      setMode(parent, "rwx------");
      rescue(parent);
    }

    assertThat(readableBy(ALICE))
        .containsPattern("/dedicated/.*diary:data")
        .doesNotContain("/shared/");
  }

  @Test
  void rootSkipsEveryDirectoryThatAUserCouldReplace() throws Exception {
    Path bobs = Files.createDirectory(top.resolve("bobs"));
    Files.setAttribute(bobs, "unix:uid", BOB);
    Path open = Files.createDirectory(top.resolve("open"));
    setMode(open, "rwxrwxrwx");
    Path roots = Files.createDirectory(top.resolve("roots"));
    Path replaceable = Files.createSymbolicLink(bobs.resolve("link"), roots);

    rescue(
        bobs,
        open.resolve("new"),
        replaceable,
        Files.createSymbolicLink(top.resolve("chain"), replaceable),
        Files.createSymbolicLink(top.resolve("loop"), Path.of("loop")),
        Files.createSymbolicLink(top.resolve("link"), Path.of("roots/..")).resolve("safe"));

    assertThat(bobs.toFile().list()).containsExactly("link");
    assertThat(open).isEmptyDirectory();
    assertThat(roots).isEmptyDirectory();
    assertThat(readableBy(ALICE)).containsPattern("/safe/.*/complete/diary:data");
  }

  @Test
  void aMountThatOnlyRootMayUseGivesNothingAway() throws Exception {
    Rescue rescue = rescueTo(top);
    rescue.keepFromOwners();

    lose(rescue);

    assertThat(readableBy(ALICE)).doesNotContain("diary");
    assertThat(readableBy(Accounts.ROOT)).contains("/complete/diary:data");
  }

  private static void rescue(Path... parents) {
    lose(rescueTo(parents));
  }

  private static Rescue rescueTo(Path... parents) {
    return new Rescue(
        List.of(parents),
        "test",
        Runnable::run,
        new LossLedger(StateJournal.NONE),
        query -> {
          throw new AssertionError(query);
        });
  }

  /** Each file has its owner's ID as its inode ID. */
  private static void lose(Rescue rescue) {
    Map<InodeId, Footprint.Entry> names = new HashMap<>();
    Map.of(ALICE, "diary", BOB, "taxes")
        .forEach(
            (owner, name) -> {
              InodeId file = new InodeId(owner);
              names.put(file, new Footprint.Entry(InodeId.ROOT, FileName.of(name)));
              Payload data = Payload.of(ByteString.of("data").asBuffer());
              rescue.add(
                  new Rescue.Unsent(
                      file, 4, List.of(new ByteRange(0, 4)), data, false, null, owner),
                  new StateRecord.Dirty(file, true, null));
            });
    rescue.report(List.of(), names);
    rescue.awaitSaved();
  }

  /** Every line that the user can reach, after its path, and every refusal. */
  private String readableBy(int user) throws IOException, InterruptedException {
    Process grep =
        new ProcessBuilder(
                "setpriv",
                "--reuid=" + user,
                "--regid=" + user,
                "--clear-groups",
                "grep",
                "-r",
                "",
                top.toString())
            .redirectErrorStream(true)
            .start();
    String output = new String(grep.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    var _ = grep.waitFor();
    return output;
  }

  private static void setMode(Path path, String mode) throws IOException {
    Files.setPosixFilePermissions(path, PosixFilePermissions.fromString(mode));
  }
}
