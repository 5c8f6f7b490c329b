package io.distfs.integration.operations;

import io.distfs.integration.harness.Shell;
import java.nio.file.Path;
import java.util.List;

/** What the shells offer at the end of a command line, with the files of an unpacked package. */
final class Completion {
  private static final String BASH =
      """
      COMP_LINE=$1
      read -ra COMP_WORDS <<<"$1"
      [[ $1 != *' ' ]] || COMP_WORDS+=('')
      COMP_CWORD=$((${#COMP_WORDS[@]} - 1))
      source "$0/usr/share/bash-completion/completions/$COMP_WORDS"
      "_complete_$COMP_WORDS" 2>/dev/null # compopt fails outside a real completion
      printf '%s\\n' "${COMPREPLY[@]}"
      """;

  /** Zsh completes only at a terminal. The inner shell completes at its first prompt, and ends. */
  private static final String ZSH =
      """
      cd $0
      export LINE=$1 SETUP='
        fpath=($PWD/usr/share/zsh/vendor-completions $fpath) LISTMAX=1000
        autoload -U compinit; compinit -uD
        unsetopt list_ambiguous
        zle-line-init() { LBUFFER=$LINE; zle complete-word; zle -R; print -r " $BUFFER"; kill -KILL $$ }
        zle -N zle-line-init'
      zmodload zsh/zpty
      zpty inner TERM=xterm zsh -f
      zpty -w inner 'eval $SETUP'
      zpty -r inner
      """;

  private Completion() {}

  static List<String> byBash(Path root, String line) {
    return Shell.ok(List.of("bash", "-c", BASH, root.toString(), line)).lines().toList();
  }

  /** The words on the terminal, which include those of the line. */
  static List<String> byZsh(Path root, String line) {
    String screen = Shell.ok(List.of("zsh", "-fc", ZSH, root.toString(), line));
    return List.of(screen.split("\\s+|\\e\\[[\\d?;]*\\p{Alpha}"));
  }
}
