package io.distfs.server.repair;

import io.distfs.shared.message.ClusterState;
import io.distfs.shared.message.Mutation;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Everything outside that the leader's repair talks to.
 *
 * @param log proposes a command; completes once it is applied on this server
 * @param wake has the repair thread take another step soon; called from any thread
 * @param rebalanceBytesPerSecond the limit for the whole cluster; 0 for none
 */
record RepairPorts(
    Supplier<RepairSnapshot> state,
    Supplier<List<ClusterState.Member>> reports,
    CopyClient copies,
    Function<Mutation, CompletableFuture<?>> log,
    Runnable wake,
    LongSupplier nanoClock,
    LongSupplier rebalanceBytesPerSecond) {}
