package io.distfs.rules.check;

import io.distfs.rules.query.AccessReader;
import io.distfs.rules.row.AccessCounts;
import io.distfs.rules.row.TokenRow;
import io.distfs.shared.id.ServerId;
import io.distfs.shared.key.KeyHolder;
import io.distfs.shared.message.KnownKey;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** Keys and tokens: counted, with numbers of their own, and of servers that there are. One run. */
final class AccessCheck {
  private final Inspection inspection;
  private final AccessReader access;
  private final AccessCounts counts;

  AccessCheck(Inspection inspection) {
    this.inspection = inspection;
    this.access = new AccessReader(inspection.records().reader());
    this.counts = AccessCounts.read(inspection.records().reader());
  }

  void run() {
    List<TokenRow> tokens = access.tokens();
    inspection.compare("number of tokens", counts.tokens(), tokens.size());
    for (TokenRow token : tokens) {
      number("token", token.token().number(), counts.newestToken());
    }
    List<KnownKey> keys = access.keys();
    inspection.compare("number of keys", counts.keys(), keys.size());
    Set<Integer> numbers = new HashSet<>();
    Set<ServerId> servers = new HashSet<>();
    for (KnownKey key : keys) {
      number("key", key.number(), counts.newestKey());
      if (!numbers.add(key.number())) {
        inspection.problem("two keys have the number " + key.number());
      }
      if (key.holder() instanceof KeyHolder.Server server
          && !(inspection.isKnown(server.id()) && servers.add(server.id()))) {
        inspection.problem(
            "key %d is of server %s, which is unknown or has two"
                .formatted(key.number(), server.id()));
      }
    }
  }

  private void number(String what, int number, int newest) {
    if (number < 1 || number > newest) {
      inspection.problem(what + " " + number + " was never given, the newest is " + newest);
    }
  }
}
