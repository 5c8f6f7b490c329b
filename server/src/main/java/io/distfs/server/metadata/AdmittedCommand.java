package io.distfs.server.metadata;

import io.distfs.shared.message.Command;
import io.distfs.shared.message.Mutation;
import java.nio.ByteBuffer;

/**
 * A command as it arrived, and as it goes into the log.
 *
 * @param logged with what only the leader knows, or a refusal in the mutation's place
 * @param bytes of the logged command
 */
public record AdmittedCommand(Command command, Mutation logged, ByteBuffer bytes) {}
