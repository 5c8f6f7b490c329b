package io.distfs.shared.key;

/**
 * A key with a scope. Sessions and tickets are bound to its number, because a key that is removed
 * and registered again keeps its {@link KeyId}.
 */
public record ScopedKey(int number, Scope scope) {}
