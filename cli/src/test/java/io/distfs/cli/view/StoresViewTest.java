package io.distfs.cli.view;

import static org.assertj.core.api.Assertions.assertThat;

import io.distfs.shared.store.StorageUsage;
import io.distfs.shared.store.StoreStatus;
import java.util.List;
import org.junit.jupiter.api.Test;

class StoresViewTest {
  private static StoreStatus store(String name, StoreStatus.State state, String detail) {
    return new StoreStatus(name, "http://host", "bucket", "distfs", state, detail);
  }

  @Test
  void storeThatRespondsButHasSeenNewerMetadataIsNotShownAsOk() {
    List<StoreStatus> stores =
        List.of(
            store("a", StoreStatus.State.OK, ""),
            store("b", StoreStatus.State.OK, "newer metadata used it"),
            store("c", StoreStatus.State.DENIED, "wrong key"));
    StoresView view = new StoresView(new StorageUsage(0, List.of(), stores));

    assertThat(view.json()).extracting("state").containsExactly("ok", "behind", "denied");
    assertThat(view.text()).contains(" behind ", "b: newer metadata used it");
  }
}
