package io.distfs.integration.mount;

import io.distfs.integration.harness.Checkout;
import io.distfs.integration.harness.Shell;
import io.distfs.integration.harness.TestMount;
import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Inode numbers in snapshots, as backup programs and the usual tools rely on them. */
final class SnapshotNumbersIT {
  @TempDir private Path folder;

  @ParameterizedTest
  @ValueSource(strings = {"direct", "jnr"})
  void unchangedFilesKeepTheirNumbersAndToolsStillTellTreesApart(String adapter) {
    try (TestMount mount = TestMount.embedded(folder, "--adapter", adapter)) {
      Shell.bash(
          """
          distfs='%s'; local='%s'; cd '%s'
          mkdir -p d/sub; cd d; echo same >sub/same; echo one >sub/changed; ln sub/same link
          "$distfs" snapshot create . mon; echo two >sub/changed; "$distfs" snapshot create . tue
          identity() { stat -c '%%i %%y %%z' "$1"; }
          [[ $(identity .snapshots/mon/sub/same) == "$(identity .snapshots/tue/link)" ]]
          numbers=$(stat -c %%i {.,.snapshots/{mon,tue}}/sub{,/changed} sub/same .snapshots/mon/sub/same)
          [[ $(sort -u <<<"$numbers" | wc -l) == 8 ]]
          diff <(cd .snapshots/mon; find . -printf '%%i\\n') <(cd .snapshots/mon; find . -exec stat -c %%i {} +)
          diff -r .snapshots/mon .snapshots/tue && exit 1
          rsync -aH .snapshots/ "$local/synced"; cp -a .snapshots "$local/copied"
          for copy in synced copied; do
            for night in mon tue; do diff -r .snapshots/$night "$local/$copy/$night"; done
          done
          cp .snapshots/mon/sub/same sub/same
          "$distfs" clone .snapshots/mon/sub ../clone; grep one ../clone/changed

          directory=$(stat -c %%i .snapshots/tue/sub)
          "$distfs" snapshot delete . mon tue; echo three >sub/changed; "$distfs" snapshot create . tue
          [[ $(stat -c %%i .snapshots/tue/sub) == "$directory" ]]
          rm link
          "$distfs" snapshot diff . tue | grep -x -e '- link'
          "$distfs" snapshot restore . tue --dry-run | grep -x '+ link'
          [[ ! -e link && $(ls .snapshots) == tue ]]
          """
              .formatted(Checkout.bin("distfs"), folder, mount.point()));
    }
  }
}
