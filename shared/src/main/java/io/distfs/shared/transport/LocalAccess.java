package io.distfs.shared.transport;

import java.nio.file.Path;
import java.util.function.BooleanSupplier;

/**
 * What a server asks of local clients beyond their user ID.
 *
 * @param directory where it keeps its {@link LocalSecret}
 * @param requiresProof whether it refuses clients that do not prove to have read that; must not
 *     block
 */
public record LocalAccess(Path directory, BooleanSupplier requiresProof) {}
