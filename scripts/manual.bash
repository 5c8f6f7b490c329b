# shellcheck shell=bash
# Man pages, out of what the programs and the configuration files say themselves. Sourced by ./package.

make_manual() { # FOLDER
  local folder=$1
  mkdir -p "$folder"/{man1,man5,man8}
  command_page "$folder" 1 distfs
  command_page "$folder" 8 distfs-mount
  command_page "$folder" 8 distfs-server
  command_page "$folder" 8 mount.fuse.distfs
  command_page "$folder" 8 umount.fuse.distfs
  ln -s mount.fuse.distfs.8 "$folder/man8/mount.fuseblk.distfs.8"
  ln -s umount.fuse.distfs.8 "$folder/man8/umount.fuseblk.distfs.8"
  configuration_page distfs-mount mount.yaml >"$folder/man5/distfs-mount.yaml.5"
  configuration_page distfs-server server.yaml >"$folder/man5/distfs-server.yaml.5"
}

# Writes the page of a program, or of a subcommand, from its --help, and those of the subcommands named
# there. help2man calls a program, so it is given one that tells what was said, in lines that are not broken.
command_page() { # FOLDER SECTION PROGRAM [SUBCOMMAND...]
  local folder=$1 section=$2 name summary scratch subcommand
  shift 2
  name=$(IFS=- && printf '%s' "$*")
  scratch=$(mktemp -d)
  DISTFS_CLASS_ARCHIVE=off DISTFS_JAVA_OPTS=-Dpicocli.usage.width=2000 \
    "$root/bin/$1" "${@:2}" --help >"$scratch/help"
  printf '#!/bin/sh\ncat "%s"\n' "$scratch/help" >"$scratch/$name"
  chmod +x "$scratch/$name"
  summary=$(sed -n '2{s/[.:;] .*//;s/\.$//;s/^./\l&/;p}' "$scratch/help")
  help2man --no-info --section="$section" --name="$summary" --version-string="$(product_version)" \
    --source="DistFS $(product_version)" --manual=DistFS --include=<(see_also) \
    --output="$folder/man$section/$name.$section" "$scratch/$name"
  while read -r subcommand; do
    case $subcommand in help | generate-completion) continue ;; esac # picocli's own
    command_page "$folder" "$section" "$@" "$subcommand" </dev/null
  done < <(sed -n '/^Commands:/,/^$/s/^  \([a-z][a-z-]*\) .*/\1/p' "$scratch/help")
  rm -r "$scratch"
}

see_also() {
  cat <<'EOF'
[SEE ALSO]
.BR distfs (1),
.BR distfs-mount (8),
.BR distfs-server (8),
.BR mount.fuse.distfs (8),
.BR umount.fuse.distfs (8),
.BR distfs-mount.yaml (5),
.BR distfs-server.yaml (5)
.PP
The manual starts at /usr/share/doc/distfs/README.md.
EOF
}

# Prints the page of conf/FILE: its heading, then each key with its default and what is said above it.
configuration_page() { # PROGRAM FILE
  awk -v program="$1" -v file="$2" -v version="$(product_version)" '
    function plain(text) { gsub(/\\/, "\\e", text); gsub(/-/, "\\-", text); return text }
    BEGIN {
      printf ".TH %s 5 \"\" \"DistFS %s\" DistFS\n", toupper(program "." "yaml"), version
      printf ".SH NAME\n%s.yaml \\- configuration of %s\n", plain(program), plain(program)
      printf ".SH SYNOPSIS\n/etc/distfs/%s\n.SH DESCRIPTION\n", plain(file)
    }
    /^$/ { if (!keys++) print ".SH KEYS" }
    /^# / { said = said plain(substr($0, 3)) "\n"; if (!keys) { printf "%s", said; said = "" } }
    /^#[a-z]/ {
      match($0, /: */)
      value = substr($0, RSTART + RLENGTH)
      printf ".TP\n.B %s\n%s", plain(substr($0, 2, RSTART - 2)), said
      if (value != "") printf "Default: %s.\n", plain(value)
      said = ""
    }' "$root/conf/$2"
  see_also | sed 's/^\[\(.*\)\]/.SH \1/'
}
