# shellcheck shell=bash
# Completion of distfs, distfs-server and distfs-mount for bash. Source it from ~/.bashrc; packages
# install it as /usr/share/bash-completion/completions/distfs.

# Completes the word at the cursor: $1 are the options and subcommands there are, then files. Options
# are offered once a dash is there.
_distfs_words() {
  local current=${COMP_WORDS[COMP_CWORD]} word
  COMPREPLY=()
  while read -r word; do
    [[ $word == -* && $current != -* ]] || COMPREPLY+=("$word")
  done < <(compgen -W "$1" -- "$current")
  ((${#COMPREPLY[@]})) || mapfile -t COMPREPLY < <(compgen -f -- "$current")
}

_distfs() {
  if ((COMP_CWORD == 1)); then
    _distfs_words "status health events servers disks copies heal rebalance compact scrub get set info stat verify upgrade token keys audit generate-completion help
      migrate stores backup snapshot clone trash du quota bench doctor mounts locks top why metrics --help --version"
  elif ((COMP_CWORD == 2)) && [[ ${COMP_WORDS[1]} == token ]]; then
    _distfs_words "mount server list revoke --help"
  elif [[ ${COMP_WORDS[1]} == token && ${COMP_WORDS[COMP_CWORD - 1]} == --allow ]]; then
    _distfs_words "snapshot-create snapshot-delete settings"
  elif [[ ${COMP_WORDS[1]} == token && ${COMP_WORDS[2]} == mount ]]; then
    _distfs_words "--admin --path --allow --squash-root --user --read-only --valid --uses --servers --json --help"
  elif ((COMP_CWORD == 2)) && [[ ${COMP_WORDS[1]} == servers ]]; then
    _distfs_words "pair drain remove quiet --servers --json --help"
  elif [[ ${COMP_WORDS[1]} == servers && ${COMP_WORDS[2]} == drain ]]; then
    _distfs_words "--wait --timeout --dry-run --cancel --servers --json --help"
  elif [[ ${COMP_WORDS[1]} == servers && ${COMP_WORDS[2]} == remove ]]; then
    _distfs_words "--lost --servers --json --help"
  elif ((COMP_CWORD == 2)) && [[ ${COMP_WORDS[1]} == disks ]]; then
    _distfs_words "drain forget --servers --json --help"
  elif [[ ${COMP_WORDS[1]} == disks && ${COMP_WORDS[2]} == drain ]]; then
    _distfs_words "--wait --timeout --cancel --servers --json --help"
  elif ((COMP_CWORD == 2)) && [[ ${COMP_WORDS[1]} == trash ]]; then
    _distfs_words "list restore empty --help"
  elif [[ ${COMP_WORDS[1]} == trash && ${COMP_WORDS[COMP_CWORD]} == -* ]]; then
    _distfs_words "--to --id --partial --older-than --servers --json --help"
  elif [[ ${COMP_WORDS[1]} == heal || ${COMP_WORDS[1]} == rebalance || ${COMP_WORDS[1]} == compact ]]; then
    _distfs_words "--wait --timeout --servers --json --help"
  elif ((COMP_CWORD > 2)) && [[ ${COMP_WORDS[1]} == [gs]et ]]; then
    _distfs_words "compression dedup snapshots quota quota-files quota-soft quota-files-soft quota-grace trash class class-after pack backup backup-keep backup-exclude --servers --json --help"
  elif ((COMP_CWORD == 2)) && [[ ${COMP_WORDS[1]} == quota ]]; then
    _distfs_words "set list --help"
  elif [[ ${COMP_WORDS[1]} == quota && ${COMP_WORDS[2]} == set ]]; then
    _distfs_words "--user --group --servers --json --help"
  elif [[ ${COMP_WORDS[1]} == upgrade ]]; then
    _distfs_words "--now --force --servers --json --help"
  elif [[ ${COMP_WORDS[1]} == migrate ]]; then
    _distfs_words "--now --wait --timeout --servers --json --help"
  elif ((COMP_CWORD == 2)) && [[ ${COMP_WORDS[1]} == stores ]]; then
    _distfs_words "add update scrub key adopt resume remove --servers --json --help"
  elif [[ ${COMP_WORDS[1]} == stores && ${COMP_WORDS[2]} == scrub ]]; then
    _distfs_words "--read --wait --timeout --servers --json --help"
  elif [[ ${COMP_WORDS[1]} == stores ]]; then
    _distfs_words "--endpoint --region --bucket --credentials-file --prefix --virtual-host --ca-file --read-only --proxy
      --limit-upload --limit-download --storage-class --servers --json --help"
  elif ((COMP_CWORD == 2)) && [[ ${COMP_WORDS[1]} == backup ]]; then
    _distfs_words "create list ls restore extract verify delete --help"
  elif [[ ${COMP_WORDS[1]} == backup ]]; then
    _distfs_words "--store --key-file --full --exclude-nodump --path --endpoint --region --bucket --credentials-file --prefix
      --virtual-host --ca-file --proxy --limit-download --servers --json --help"
  elif [[ ${COMP_WORDS[1]} == scrub ]]; then
    _distfs_words "--server --wait --timeout --servers --json --help"
  elif [[ ${COMP_WORDS[1]} == events ]]; then
    _distfs_words "--last --servers --json --help"
  elif [[ ${COMP_WORDS[1]} == audit ]]; then
    _distfs_words "--since --key --servers --json --help"
  elif [[ ${COMP_WORDS[1]} == bench ]]; then
    _distfs_words "--size --files --threads --json --help"
  elif [[ ${COMP_WORDS[1]} == doctor ]]; then
    _distfs_words "--config --bundle --servers --json --help"
  elif [[ ${COMP_WORDS[1]} == copies ]]; then
    _distfs_words "auto -y --yes --servers --json --help"
  elif ((COMP_CWORD == 2)) && [[ ${COMP_WORDS[1]} == snapshot ]]; then
    _distfs_words "create list delete diff restore --help"
  elif [[ ${COMP_WORDS[1]} == snapshot && ${COMP_WORDS[COMP_CWORD]} == -* ]]; then
    _distfs_words "--recursive --print0 --dry-run --servers --json --help"
  elif ((COMP_CWORD == 3)) && [[ ${COMP_WORDS[1]} == snapshot ]]; then
    mapfile -t COMPREPLY < <(compgen -d -- "${COMP_WORDS[COMP_CWORD]}")
  elif [[ ${COMP_WORDS[1]} == mounts ]]; then
    _distfs_words "evict --yes --servers --json --help"
  elif [[ ${COMP_WORDS[1]} == top ]]; then
    _distfs_words "--once --interval --servers --json --help"
  elif ((COMP_CWORD == 2)) && [[ ${COMP_WORDS[1]} == keys ]]; then
    _distfs_words "remove --servers --json --help"
  else
    _distfs_words "--servers --json --all --now --wait --valid --uses --help"
  fi
}

_distfs_server() {
  case ${COMP_WORDS[1]-} in
    init) _distfs_words "--config --address --no-start --help" ;;
    join) _distfs_words "--config --address --token-file --wait --replace --lost --no-start --help" ;;
    format) _distfs_words "--config --servers --id --cluster --replicas --help" ;;
    recover) _distfs_words "--config --as-new-cluster --join --yes --help" ;;
    backup | restore) _distfs_words "--config --json --help" ;;
    forget-missing) _distfs_words "--all --json --help" ;;
    *) _distfs_words "init join format recover backup restore forget-missing --config --make-once --peer --help --version" ;;
  esac
}

_distfs_mount() {
  if [[ ${COMP_WORDS[COMP_CWORD - 1]} == -o ]]; then
    _distfs_words "ro noatime strictatime suid dev noexec direct_io hard soft nonempty blkdev no_allow_other unshared=true subdir=/"
  else
    _distfs_words "--servers --token-file --wait --embedded --listen --config --adapter --source -o -f --foreground
      --pid-file --log-file --access-log --upgrade --all --take-over --help --version"
  fi
}

complete -o filenames -F _distfs distfs
complete -o filenames -F _distfs_server distfs-server
complete -o filenames -F _distfs_mount distfs-mount
