package io.distfs.cli.why;

import io.distfs.shared.health.HealthCheck;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.inspect.FileLocks;
import io.distfs.shared.inspect.FileState;
import io.distfs.shared.inspect.MountCalls;
import io.distfs.shared.inspect.SessionInfo;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * What the mount and the cluster said about a path in the time allowed. Immutable.
 *
 * @param path from the root of the filesystem
 * @param target the file at that path; null if the leader has named none
 * @param files those that the calls concern
 * @param problems the cluster's health checks, and sources that did not respond
 */
public record Evidence(
    String path,
    @Nullable MountCalls calls,
    @Nullable FileState target,
    Map<InodeId, FileLocks> files,
    List<SessionInfo> sessions,
    List<HealthCheck> problems) {}
