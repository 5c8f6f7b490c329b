package io.distfs.shared.inspect;

import java.util.Locale;

/** What a call on a mount waits for. The names are on the wire. */
public enum WaitReason {
  LOCK("a lock"),
  LEASE("a lease"),
  LEADER("a leader"),
  COMMIT("a commit"),
  QUERY("the leader's response"),
  BLOCK_READ("a block to be read"),
  BLOCK_WRITE("a block to be written"),
  BUFFER("earlier writes to leave the buffer"),
  SPACE("free space"),
  OTHER("the kernel, the CPU or another call");

  private final String phrase;

  WaitReason(String phrase) {
    this.phrase = phrase;
  }

  /** Completes "waits for". */
  public String phrase() {
    return phrase;
  }

  /** For JSON and metrics. */
  public String word() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }
}
