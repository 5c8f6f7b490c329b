/**
 * The leader's side of leases: which session may cache an inode, or change it by write-behind.
 *
 * <ul>
 *   <li>Safety: {@code LeaseTable} has the rules, and {@code LeaseSessions} the expiry.
 *   <li>Policy: {@code Grantor} asks a {@code GrantPolicy} which of the safe leases to withhold.
 *   <li>Threads: {@code Leases} guards all of these, which have no clock and do no I/O. {@code
 *       LeaseManager} retries the requests that wait in {@code ChangeGate}, {@code QueryGate} and
 *       {@code ReleaseWaits}.
 * </ul>
 */
@NullMarked
package io.distfs.server.lease;

import org.jspecify.annotations.NullMarked;
