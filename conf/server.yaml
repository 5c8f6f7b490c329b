# Configuration of a DistFS server: distfs-server --config server.yaml
# Every key is shown with its default. An unknown key is an error.

# Data directory for blocks, metadata and the server's identity. Required.
#data:

# Listen address; 'distfs-server init' sets 0.0.0.0:7400 to admit other machines, which need a key.
#listen: 127.0.0.1:7400

# Address or host name announced to other machines, for example behind NAT. auto is the address in 'listen', or for 0.0.0.0 this machine's address at each start.
#address: auto

# Whether local users besides root and the server's user may connect (allowed or refused); they get root access to all files.
#other-users: refused

# Directories for blocks, one per disk, such as /mnt/d1, /mnt/d2; with none, blocks go to the data directory. Reloaded on SIGHUP.
#disks: none

# Maximum space for blocks on each disk; auto is the size of the underlying filesystem minus a reserve for metadata.
#capacity: auto

# Size of each preallocated block file; auto is 1GiB, more above 8TiB, less on a small disk.
#block-file-size: auto

# Memory from which the limits of the heap, network buffers and metadata caches derive; auto is a quarter of the RAM or cgroup limit, at least 1GiB, and for a mount at most 16GiB (2GiB with --embedded).
#memory: auto

# Off-heap metadata read cache; auto is 64MiB plus a quarter of 'memory' above 1GiB.
#metadata-cache: auto

# Off-heap metadata write buffer (memtables); auto is 128MiB, less on a disk below 4GiB.
#metadata-buffer: auto

# How long other mounts wait for the locks and files of an unresponsive one; takes effect once all servers have the same value.
#session-timeout: 20s

# How long a server may be unresponsive before its blocks are copied to others. The leader's value counts. Reloaded on SIGHUP.
#heal-after: 10m

# Bytes per second that a rebalance moves in the whole cluster; healing and drains are not limited. The leader's value counts. Reloaded on SIGHUP.
#rebalance-rate: unlimited

# With more inline data than this in the metadata, small files are packed into blocks. The leader's value counts. Reloaded on SIGHUP.
#pack-inline-above: 12GiB

# Time in which the server reads and verifies every stored byte once; 0 scrubs only on command. Reloaded on SIGHUP.
#scrub-period: 7d

# Failure domain, such as rack-a. The replicas of a block go to different domains where possible; with none, the server is its own. Reloaded on SIGHUP.
#domain: none

# Address for the dashboard, metrics and probes, or off; auto is 127.0.0.1 with the port of 'listen' plus 1000.
#http: auto

# File with a secret of at least 16 characters that HTTP requests must present; required beyond loopback. Reloaded on SIGHUP.
#http-token-file: none

# PEM certificate chain for HTTPS; required beyond loopback unless http-plain is set. Reloaded on SIGHUP.
#http-certificate: none

# PEM private key (PKCS #8) of http-certificate. Reloaded on SIGHUP.
#http-key: none

# Allow HTTP without TLS beyond loopback, as behind a proxy; the token then travels unencrypted.
#http-plain: false

# Log file, rotated by size, or stderr. Reloaded on SIGHUP.
#log-file: stderr

# Log level: error, warn, info or debug. Reloaded on SIGHUP.
#log-level: info
