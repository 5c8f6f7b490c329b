# shellcheck shell=bash
# The folder that packages hold, for one architecture. Sourced by ./package.
#
#   aot/ bin/ lib/ native/ runtime/  what runs; /usr/lib/distfs once installed
#   etc/distfs/ systemd/ share/      configuration, units, man pages, completion, the Helm chart, licences

# What the jars use of Java; jdeps cannot tell, for it neither sees what is looked up by name nor takes
# jars with and without module descriptions together. Without java.naming logback does not start.
readonly RUNTIME_MODULES=java.base,java.logging,java.management,java.naming,java.xml,jdk.management,jdk.unsupported

assemble_tree() { # TREE ARCHITECTURE
  local tree=$1
  mkdir -p "$tree"/{aot,etc/distfs,systemd,share/doc/distfs,share/distfs}
  cp -r "$root/bin" "$root"/target/distfs/{lib,native} "$tree/"
  keep_natives_of "$tree" "$2"
  make_runtime "$tree/runtime"
  # An AOT cache is valid only while the jars keep their times, and an image gives all files the same.
  touch -r "$tree/lib" "$tree"/lib/*.jar

  # The one key that has no default is where the service may write.
  sed 's|^#data:$|data: /var/lib/distfs/server|' "$root/conf/server.yaml" >"$tree/etc/distfs/server.yaml"
  cp "$root/conf/mount.yaml" "$tree/etc/distfs/"
  install -Dm 644 -t "$tree/share/doc/distfs/monitoring" "$root"/conf/monitoring/*
  cp -r "$root/packaging/helm" "$tree/share/distfs/"
  cp "$root"/systemd/* "$tree/systemd/"
  install -Dm 644 "$root/packaging/needrestart.conf" "$tree/etc/needrestart/conf.d/distfs.conf"
  cp -r "$root"/{packaging/copyright,packaging/EPL-2.0,README.md,CHANGELOG.md,CONTRIBUTING.md,LICENSE,docs} \
    /usr/share/common-licenses/Apache-2.0 "$tree/share/doc/distfs/"
}

# Leaves out native libraries of other systems: RocksDB's jar alone has 240 MB of them, and its library
# is mapped from native/.
keep_natives_of() { # TREE ARCHITECTURE
  local tree=$1 rocksdb netty jffi
  case $2 in
    amd64) rocksdb=linux64 netty=linux-x86_64 jffi=x86_64-Linux ;;
    arm64) rocksdb=linux-aarch64 netty=linux-aarch_64 jffi=aarch64-Linux ;;
    *) die "there are packages for amd64 and arm64, not for $2" ;;
  esac
  find "$tree/native" -type f ! -name "librocksdbjni-$rocksdb.so" -delete
  find "$tree/lib" \( -name 'netty-transport-native-epoll-*' -o -name 'netty-tcnative-boringssl-static-*' \) \
    ! -name "*-$netty.jar" -delete
  zip -qd "$tree"/lib/rocksdbjni-*.jar '*.so' '*.jnilib' '*.dll'
  zip -qd "$tree"/lib/grpc/grpc-netty-shaded-*.jar 'META-INF/native/*' -x "*epoll_${netty#linux-}.so"
  zip -qd "$tree"/lib/jffi-*-native.jar 'jni/*' -x "jni/$jffi/*"
}

# A Java runtime of only what is used, out of the JDK that builds. Debian's has 700 MiB of debugging symbols.
make_runtime() { # FOLDER
  "$JAVA_HOME/bin/jlink" --add-modules "$RUNTIME_MODULES" --no-header-files --no-man-pages \
    --exclude-files='**.debuginfo' --generate-cds-archive --output "$1" >/dev/null
  rm "$1/lib/server/classes_nocoops.jsa" # for heaps above 32 GiB
  # jlink copies the build machine's certificate authorities, private ones too. DistFS uses the system's.
  rm -f "$1/lib/security/cacerts"
}
