# shellcheck shell=bash
# Shell completions, which picocli generates from the programs' options. Sourced by ./package.

make_completions() { # SHARE_DIRECTORY
  local bash=$1/bash-completion/completions zsh=$1/zsh/site-functions program
  local -a generator=("$JAVA_HOME/bin/java" -cp "$root/target/distfs/lib/*" picocli.AutoComplete --force)
  mkdir -p "$bash" "$zsh"
  DISTFS_CLASS_ARCHIVE=off "$root/bin/distfs" generate-completion >"$bash/distfs"
  "${generator[@]}" -o "$bash/distfs-mount" io.distfs.mount.command.MountCommand
  "${generator[@]}" -o "$bash/distfs-server" io.distfs.server.command.ServerCommand
  for program in distfs distfs-mount distfs-server; do
    # Where nothing else matches, complete file names: picocli does not know that --token-file takes one.
    sed -i '/compopt +o default/d' "$bash/$program"
    zsh_function "$program" <"$bash/$program" >"$zsh/_$program"
  done
}

# Makes picocli's script, which zsh can source, a function that zsh loads at the first completion.
zsh_function() { # PROGRAM
  printf '#compdef %s\n' "$1"
  sed '/compopt/d' # zsh has no such command
  printf '_bash_complete -o default -F _complete_%s\n' "$1"
}
