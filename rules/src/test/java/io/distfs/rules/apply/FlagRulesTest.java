package io.distfs.rules.apply;

import static io.distfs.shared.id.InodeId.ROOT;
import static org.assertj.core.api.Assertions.assertThat;

import io.distfs.rules.check.Verifier;
import io.distfs.shared.error.Errno;
import io.distfs.shared.fs.AttributeChange;
import io.distfs.shared.fs.Credentials;
import io.distfs.shared.fs.InodeFlags;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.message.Mutation;
import java.util.List;
import org.junit.jupiter.api.Test;

/** chattr(1); what each flag forbids is in the contract too, with ext4 as its judge. */
class FlagRulesTest {
  private final Scenario scenario = new Scenario();

  private static Mutation.SetFlags flags(InodeId inode, int flags, Credentials who) {
    return new Mutation.SetFlags(inode, flags, who);
  }

  @Test
  void flagsAreStoredBesideTheMode() {
    InodeId file = scenario.create(ROOT, "f");
    int mode = scenario.stat(file).mode();
    scenario.ok(flags(file, InodeFlags.ALL, Credentials.ROOT));
    assertThat(scenario.stat(file).flags()).isEqualTo(InodeFlags.ALL);
    assertThat(scenario.stat(file).mode()).isEqualTo(mode);
    assertThat(Verifier.problems(scenario.store())).isEmpty();
  }

  @Test
  void unknownFlagsAndOtherTypesAreNotSupported() {
    scenario.refused(Errno.EOPNOTSUPP, flags(ROOT, 1, Credentials.ROOT));
    InodeId link = scenario.symlink(ROOT, "l");
    scenario.refused(Errno.EOPNOTSUPP, flags(link, InodeFlags.NO_DUMP, Credentials.ROOT));
  }

  @Test
  void protectionIsForTheSuperuser() {
    InodeId file = scenario.as(Scenario.USER).create(ROOT, "f");
    scenario.ok(flags(file, InodeFlags.NO_DUMP, Scenario.USER));
    scenario.refused(Errno.EPERM, flags(file, InodeFlags.IMMUTABLE, Scenario.USER));
    scenario.ok(flags(file, InodeFlags.APPEND_ONLY, Credentials.ROOT));
    scenario.refused(Errno.EPERM, flags(file, 0, Scenario.USER));
  }

  @Test
  void whoHasTheFileOpenGoesOn() {
    InodeId file = scenario.create(ROOT, "f");
    scenario.ok(flags(file, InodeFlags.IMMUTABLE, Credentials.ROOT));
    scenario.ok(Scenario.write(file, List.of(Scenario.inline(0, 3, 7))));
    assertThat(scenario.stat(file).size()).isEqualTo(3);
    scenario.ok(scenario.change(file, AttributeChange.ofSize(1)));
    scenario.refused(Errno.EPERM, scenario.change(file, AttributeChange.ofSize(0).requiringName()));
  }
}
