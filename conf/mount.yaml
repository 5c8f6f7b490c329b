# Configuration of distfs-mount: distfs-mount MOUNTPOINT --config FILE.
# Every key is here with its default. The command line and -o KEY=VALUE go before it.

# Some or all servers of the cluster; the others are learned from them.
#servers: 127.0.0.1:7400

# Whose servers on this machine are believed, besides root's and one's own.
#server-user: distfs

# The key by which servers on other machines know this one; auto is /etc/distfs/key.p12 for root, else ~/.config/distfs/key.p12.
#key: auto

# How to speak to the kernel: direct, or jnr, which needs libfuse 2 and can do less.
#adapter: direct

# How many system calls are worked on at once; more only help when many wait for servers.
#threads: 16

# How long the kernel answers stat(2) by itself, unless another mount changes the file.
#attribute-timeout: 500ms

# How long the kernel believes a name; another mount's rename or unlink may wait for it.
#entry-timeout: 500ms

# How long the mount's own cache is believed where the servers are too old to give leases.
#cache-timeout: 500ms

# Whether no other mount uses these files: what is known is then believed for an hour, and locks are this machine's.
#unshared: false

# When a system call fails if the servers do not answer; always longer than a failover.
#operation-deadline: 30s

# How long a mount that starts waits for servers while none of them answers.
#wait: 30s

# Memory for data read from the servers, outside the Java heap.
#block-cache: 128MiB

# Memory for data written and not yet flushed, outside the Java heap; writers wait at it.
#write-buffer: 128MiB

# How far ahead of a sequential reader data is fetched from the servers, at most.
#readahead: 8MiB

# Whether data of a server on this machine is read out of its block files, not over TCP.
#local-reads: true

# When written data is flushed at the latest, without fsync or close; more counts as 1s.
#writeback-age: 1s

# Whether close, mkdir and other small changes return before the servers have them; fsync waits for all of them.
#write-behind: true

# When reading moves a time of access: relatime, noatime, strictatime, as in mount(8).
#access-time: relatime

# Where a mount in the background logs, rotated by size; auto is /var/log/distfs/mount-NAME.log for root, else below ~/.local/state/distfs.
#log-file: auto

# How much is logged: error, warn, info or debug; read again at SIGHUP.
#log-level: info
