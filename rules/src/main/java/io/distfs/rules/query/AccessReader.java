package io.distfs.rules.query;

import io.distfs.rules.row.KeyCodec;
import io.distfs.rules.row.Keys;
import io.distfs.rules.row.Limits;
import io.distfs.rules.row.MetaReader;
import io.distfs.rules.row.Table;
import io.distfs.rules.row.TokenRow;
import io.distfs.shared.key.KeyId;
import io.distfs.shared.key.Scope;
import io.distfs.shared.key.ScopedKey;
import io.distfs.shared.message.KnownKey;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/** The keys that count, and the tokens that let new ones in. Thread-safe if its reader is. */
public final class AccessReader {
  private final MetaReader reader;

  /** Over a view of the state. */
  public AccessReader(MetaReader reader) {
    this.reader = reader;
  }

  /** What is known of a key, or null. */
  public @Nullable KnownKey key(KeyId key) {
    byte[] row = Keys.key(key);
    byte[] value = reader.get(Table.META, row);
    return value == null ? null : KeyCodec.decode(row, value);
  }

  /** All keys, in no order that means anything; at most {@link Limits#KEYS_MAX}. */
  public List<KnownKey> keys() {
    return all(Keys.META_KEY_TAG, KeyCodec::decode);
  }

  /** A token, or null. */
  public @Nullable TokenRow token(int number) {
    byte[] value = reader.get(Table.META, Keys.token(number));
    return value == null ? null : TokenRow.decode(number, value);
  }

  /** All tokens, the oldest first; at most {@link Limits#TOKENS_MAX}. */
  public List<TokenRow> tokens() {
    return all(
        Keys.META_TOKEN_TAG, (row, value) -> TokenRow.decode((int) Keys.numberAt(row, 1), value));
  }

  /** The scopes of those keys that have one, by their numbers. */
  public NavigableMap<Integer, Scope> keyScopes() {
    NavigableMap<Integer, Scope> scopes = new TreeMap<>();
    for (KnownKey key : keys()) {
      ScopedKey scoped = key.holder() == null ? null : key.holder().scoped();
      if (scoped != null) {
        scopes.put(key.number(), scoped.scope());
      }
    }
    return scopes;
  }

  /** The same for the tokens. */
  public NavigableMap<Integer, Scope> tokenScopes() {
    NavigableMap<Integer, Scope> scopes = new TreeMap<>();
    for (TokenRow row : tokens()) {
      if (row.scope() != null) {
        scopes.put(row.token().number(), row.scope());
      }
    }
    return scopes;
  }

  private <T> List<T> all(int tag, BiFunction<byte[], byte[], T> decoded) {
    List<T> all = new ArrayList<>();
    byte[] from = {(byte) tag};
    try (MetaReader.Cursor cursor = reader.scan(Table.META, from, Keys.afterPrefix(from))) {
      while (cursor.next()) {
        all.add(decoded.apply(cursor.key(), cursor.value()));
      }
    }
    return all;
  }
}
