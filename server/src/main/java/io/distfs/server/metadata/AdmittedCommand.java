package io.distfs.server.metadata;

import io.distfs.shared.message.Command;
import io.distfs.shared.message.Mutation;
import io.distfs.shared.message.Outcome;
import java.nio.ByteBuffer;
import java.util.function.UnaryOperator;

/**
 * A command as it arrived, and as it goes into the log.
 *
 * @param logged with what only the leader knows, or a refusal in the mutation's place
 * @param bytes of the logged command
 * @param response adds to the outcome what only the leader knows
 */
public record AdmittedCommand(
    Command command, Mutation logged, ByteBuffer bytes, UnaryOperator<Outcome> response) {}
