# Configuration of distfs-mount: distfs-mount MOUNTPOINT --config FILE.
# Every key is shown with its default. The command line and -o KEY=VALUE override this file.

# Some or all servers of the cluster; the others are discovered.
#servers: 127.0.0.1:7400

# Trust local servers that run as this user, in addition to root and the mounting user.
#server-user: distfs

# This machine's key file; auto is /etc/distfs/key.p12 for root, otherwise ~/.config/distfs/key.p12.
#key: auto

# The directory of the filesystem to show as the root of the mount; not a security boundary.
#subdir: /

# Honour set-ID bits and file capabilities, which root on any client can set. Needs root.
#suid: false

# Allow opening device files, which root on any client can create. Needs root.
#dev: false

# FUSE adapter: direct, or jnr, which needs libfuse 2 and supports fewer calls.
#adapter: direct

# What keeps the mount for a new daemon if this one dies: auto, off, or the socket of a separate keeper.
#keeper: auto

# FUSE worker threads; more help only when many calls wait for servers.
#threads: 16

# How long the kernel caches attributes, unless another mount changes the file.
#attribute-timeout: 500ms

# How long the kernel caches a directory entry; another mount's rename or unlink may wait this long.
#entry-timeout: 500ms

# Accepted and ignored: a mount caches metadata for as long as it holds a lease.
#cache-timeout: 500ms

# Assume that no other mount uses these files: cache for an hour, and keep locks local.
#unshared: false

# Give the root directory of a new, unused filesystem to the mounting user, as --embedded does.
#own-root: false

# How long a request waits for the servers before it fails, unless it is a change that was sent; must outlast a failover.
#operation-deadline: 30s

# Wait for the servers however long they are away, instead of failing at the operation-deadline.
#hard: false

# How long mounting waits for a server to respond.
#wait: 30s

# Memory from which the limits of the heap, network buffers and metadata caches derive; auto is a quarter of the RAM or cgroup limit, at least 1GiB, and for a mount at most 16GiB (2GiB with --embedded).
#memory: auto

# Off-heap memory for the read cache.
#block-cache: 128MiB

# Off-heap memory for dirty data; writers block when it is full.
#write-buffer: 128MiB

# Maximum prefetch for a sequential reader; 8MiB grows as the link needs.
#readahead: 8MiB

# Read a local server's block files directly instead of over TCP.
#local-reads: true

# Age at which dirty data is flushed; values above 1s count as 1s.
#writeback-age: 1s

# Let close, mkdir and other small changes return before they are committed; auto does so where sync waits for them, and they outlive the daemon and the job.
#write-behind: auto

# Local directory for written data that cannot be delivered; auto is /var/lib/distfs-rescue for root, otherwise ~/.local/state/distfs/rescue.
#rescue-directory: auto

# When reads update atime: relatime, noatime or strictatime, as in mount(8).
#access-time: relatime

# Log of a background mount, rotated by size; auto is /var/log/distfs/mount-NAME.log for root, otherwise under ~/.local/state/distfs.
#log-file: auto

# Log level: error, warn, info or debug. Reloaded on SIGHUP.
#log-level: info

# Log calls that take this long, with what they waited for. Reloaded on SIGHUP.
#slow-call: 1s

# HOST:PORT for metrics and probes, or off; auto is off, except with --embedded: 127.0.0.1 and the port of --listen plus 1000.
#http: auto

# File with a secret of at least 16 characters that HTTP requests must present; required beyond loopback. Reloaded on SIGHUP.
#http-token-file: none

# PEM certificate chain for HTTPS; required beyond loopback unless http-plain is set. Reloaded on SIGHUP.
#http-certificate: none

# PEM private key (PKCS #8) of http-certificate. Reloaded on SIGHUP.
#http-key: none

# Allow HTTP without TLS beyond loopback, as behind a proxy; the token then travels unencrypted.
#http-plain: false
