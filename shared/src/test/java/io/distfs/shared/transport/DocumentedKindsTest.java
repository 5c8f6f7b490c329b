package io.distfs.shared.transport;

import static io.distfs.shared.transport.KeyDecisions.permission;
import static org.assertj.core.api.Assertions.assertThat;

import io.distfs.shared.id.ServerId;
import io.distfs.shared.key.KeyHolder;
import io.distfs.shared.wire.WirePage;
import java.io.IOException;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class DocumentedKindsTest {
  @Test
  void theManualListsEachKindWithTheKeysThatMaySendIt() throws IOException {
    List<String> expected =
        Stream.of(MessageKind.values())
            .sorted(Comparator.comparingInt(MessageKind::number))
            .map(DocumentedKindsTest::row)
            .toList();

    assertThat(
            WirePage.rows("| kind | name | server | mount | read-only mount | unknown | scoped |"))
        .containsExactlyElementsOf(expected);
  }

  private static String row(MessageKind kind) {
    return "| %d | %s | %s | %s | %s | %s | %s |"
        .formatted(
            kind.number(),
            kind,
            permission(new KeyHolder.Server(new ServerId(1)), kind),
            permission(new KeyHolder.Mount(false), kind),
            permission(new KeyHolder.Mount(true), kind),
            permission(null, kind),
            kind.scoped().name().toLowerCase(Locale.ROOT));
  }
}
