# Configuration of a DistFS server: distfs-server --config server.yaml
# Every key is shown with its default. An unknown key is an error.

# The folder with everything this server keeps: blocks, metadata, its identity. Required.
#data:

# Where this server listens; at 0.0.0.0:7400 other machines reach it, which then need a key: see 'distfs-server init'.
#listen: 127.0.0.1:7400

# Where the others are told to reach this server, if not as `listen` says: behind NAT, in containers; it may be a name.
#address: auto

# Whether other users of this machine than root and the server's own may connect; whoever may can act as root on every file.
#other-users: refused

# How much space blocks may take; auto is the filesystem's size less a reserve for metadata.
#capacity: auto

# Size of each file that holds blocks, allocated as a whole; auto is 1GiB, more above 8TiB, less on a small disk.
#block-file-size: auto

# Memory outside the Java heap for metadata read from disk; more helps many small files.
#metadata-cache: 64MiB

# Memory outside the Java heap for changed metadata before it is sorted to disk; auto is 128MiB, less on a disk below 4GiB.
#metadata-buffer: auto

# How long a mount that is not heard of keeps its locks and unlinked open files; a new time counts when all servers' files have it.
#session-timeout: 20s

# Where the log goes: a file, rotated by size, or stderr for whoever started the server.
#log-file: stderr

# How much is logged: error, warn, info or debug; read again at SIGHUP, as log-file is.
#log-level: info
