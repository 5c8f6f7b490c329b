package io.distfs.client.meta;

import static java.util.concurrent.TimeUnit.MINUTES;
import static org.assertj.core.api.Assertions.assertThat;

import io.distfs.shared.message.Result;
import org.junit.jupiter.api.Test;

class BlockGrantsTest {
  private static final long END = 1124;

  private final BlockGrants grants = new BlockGrants(new IdGrants(1));

  BlockGrantsTest() {
    grants.ids().refilled(new Result.Granted(100, 1024));
  }

  private long renewalAt(int minute) {
    return grants.beginRenewal(MINUTES.toNanos(minute));
  }

  @Test
  void grantOfASlowWriterIsRenewedOnceAfterFiveMinutes() {
    for (int minute = 0; minute < 5; minute++) {
      grants.retire(grants.take().orElseThrow());
      assertThat(renewalAt(minute)).isZero();
    }

    assertThat(renewalAt(5)).isEqualTo(END);
    grants.renewed(END);

    assertThat(renewalAt(6)).isZero();
    assertThat(renewalAt(60)).isZero();
  }

  @Test
  void unusedGrantIsKept() {
    assertThat(renewalAt(0)).isZero();
    assertThat(renewalAt(60)).isZero();
  }

  @Test
  void grantStaysOpenWhileOneOfItsBlocksIsUploaded() {
    long id = grants.take().orElseThrow();
    assertThat(renewalAt(0)).isZero();
    assertThat(renewalAt(60)).isZero();

    grants.retire(id);

    assertThat(renewalAt(61)).isEqualTo(END);
  }
}
