package io.distfs.shared.maintenance;

/**
 * Starts a job on the leader, or polls it if the leader knows it. Repeating the request is thus all
 * that a command has to do to survive a leader change.
 *
 * @param id random, the same for all requests of one command
 * @param target the server ID or inode to work on; 0 for all
 */
public record JobRequest(Operation operation, long id, long target) {}
