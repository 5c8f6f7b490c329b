package io.distfs.integration.coherence;

import io.distfs.client.call.Waiting;
import io.distfs.server.assembly.ServerSettings;
import io.distfs.shared.fs.FileName;
import io.distfs.shared.message.AwaitLease;
import io.distfs.shared.message.AwaitRecall;
import io.distfs.shared.message.Command;
import io.distfs.shared.message.LeasedKeepAlive;
import io.distfs.shared.message.LeasedQuery;
import io.distfs.shared.message.Recalled;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;

/**
 * Coincidences that leases have to get right, and that chance seldom brings about. A scene expects
 * nothing: all is judged by what calls saw, those of {@link Stage#verdict} included.
 */
enum Scene {
  LOOK_AT_DIRTY {
    @Override
    void direct(Stage stage, Player mount) {
      Player other = stage.mount("B");
      leaveDirty(stage, mount);
      stage.attempt(other::stat);
    }
  },
  LOOK_AT_LONG_DIRTY {
    @Override
    void direct(Stage stage, Player mount) {
      Player other = stage.mount("B");
      leaveDirty(stage, mount);
      Waiting.pause(Duration.ofSeconds(3)); // an idle write lease is given up by then
      awaitKeepAlive(mount);
      stage.attempt(other::stat);
    }
  },
  /** Only when one has told of a name does the path lead to what the other has dirty. */
  LOOK_THROUGH_TWO_WRITERS {
    @Override
    void direct(Stage stage, Player mount) {
      Player writer = stage.mount("B");
      Player reader = stage.mount("C");
      FileName away = FileName.of("away");
      leaveDirty(stage, writer);
      mount.renameFolder(Stage.FOLDER, away);
      Wire.Hold flush = mount.wire.hold(Command.class);
      stage.attempt(() -> mount.renameFolder(away, Stage.FOLDER));
      if (stage.hasReturned()) {
        stage.attempt(reader::statByPath);
        flush.release();
        stage.allowAMoment();
      }
    }
  },
  LOOK_DURING_COMMIT {
    @Override
    void direct(Stage stage, Player mount) {
      Wire.Hold entry = stage.log.hold(ByteBuffer.class);
      stage.begin(stage.plain::chmod);
      entry.awaitOne();
      stage.attempt(mount::stat);
    }
  },
  /** The answer to the recall of an old lease comes after the question for a new one. */
  LOOK_DURING_RECALL {
    @Override
    void direct(Stage stage, Player mount) {
      Player other = stage.mount("B");
      mount.stat();
      Wire.Hold givenBack = mount.wire.hold(Recalled.class);
      Wire.Hold wish = other.wire.hold(AwaitLease.class);
      stage.attempt(other::chmod);
      mount.wire.holdAnswersTo(AwaitRecall.class);
      Waiting.pause(Duration.ofSeconds(2)); // the leader no longer keeps the file for the other
      mount.stat();
      givenBack.release();
      wish.release();
      stage.allowAMoment();
      mount.stat();
    }
  },
  CHANGE_OF_LEASED {
    @Override
    void direct(Stage stage, Player mount) {
      mount.stat();
      stage.mount("B").chmod();
    }
  },
  UNLINK_OF_LEASED {
    @Override
    void direct(Stage stage, Player mount) {
      mount.stat();
      stage.mount("B").unlink();
    }
  },
  UNLINK_OF_BELIEVED_NAME {
    @Override
    void direct(Stage stage, Player mount) {
      mount.lookUp();
      stage.plain.unlink();
      mount.lookUp();
    }
  },
  UNLINK_UNDER_WRITE_LEASES {
    @Override
    void direct(Stage stage, Player mount) {
      Player other = stage.mount("B");
      other.statByPath();
      mount.lookUp();
      other.chmod();
      other.changeFolder();
      other.unlink();
      mount.lookUp();
    }
  },
  ANSWER_AFTER_RECALL {
    @Override
    void direct(Stage stage, Player mount) {
      askSlowly(stage, mount);
      stage.plain.chmod();
    }
  },
  ANSWER_AFTER_OWN_CHANGE {
    @Override
    void direct(Stage stage, Player mount) {
      askSlowly(stage, mount);
      mount.chmod();
    }
  },
  ANSWER_OF_OLD_LEADER {
    @Override
    void direct(Stage stage, Player mount) {
      mount.stat();
      Wire.Hold answer = askSlowly(stage, mount);
      mount.wire.hold(LeasedQuery.class); // asking again would bring the truth
      stage.newLeader();
      stage.plain.chmod();
      answer.release();
      stage.attempt(mount::stat);
    }
  },
  OUTCOME_AFTER_KEEP_ALIVE {
    @Override
    void direct(Stage stage, Player mount) {
      Player other = stage.mount("B");
      Wire.Hold outcome = mount.wire.holdAnswersTo(Command.class);
      stage.begin(mount::chmod);
      outcome.awaitOne();
      awaitKeepAlive(mount);
      outcome.release();
      stage.awaitCalls();
      mount.wire.hold(Command.class);
      stage.attempt(mount::chmod);
      stage.attempt(other::stat);
    }
  },
  SILENCE {
    @Override
    void direct(Stage stage, Player mount) {
      cutOff(mount);
      stage.plain.chmod();
      stage.attempt(mount::stat);
    }
  },
  END_OF_SILENCE {
    @Override
    void direct(Stage stage, Player mount) {
      Wire.Hold keepAlives = cutOff(mount);
      stage.plain.chmod();
      keepAlives.release();
      awaitKeepAlive(mount);
      mount.stat();
    }
  },
  NEW_LEADER_UNHEARD {
    @Override
    void direct(Stage stage, Player mount) {
      cutOff(mount);
      stage.newLeader();
      stage.plain.chmod();
      stage.attempt(mount::stat);
    }
  },
  /** The kernel is told a name right before its mount hears of the new leader. */
  NEW_LEADER_AND_BELIEVED_NAME {
    @Override
    void direct(Stage stage, Player mount) {
      mount.statByPath();
      Wire.Hold keepAlives = mount.wire.holdAnswersTo(LeasedKeepAlive.class);
      stage.newLeader();
      var _ = stage.plain.vfs.parentOf(stage.folder); // returns when it leads
      stage.attempt(stage.plain::unlink);
      mount.lookUp();
      keepAlives.release();
      stage.awaitCalls();
      mount.lookUp();
    }
  },
  /** Under one leader a writer is waited for as a reader too. */
  NEW_LEADER_AND_DIRTY {
    @Override
    void direct(Stage stage, Player mount) {
      leaveDirty(stage, mount);
      stage.newLeader();
      stage.plain.changeFolder(); // returns when all have heard of it
      stage.attempt(stage.plain::chmod);
    }
  },
  /** The state knows of both, and the one that is done has the higher numbers. */
  NEW_LEADER_AND_TWO_WRITERS {
    @Override
    void direct(Stage stage, Player mount) {
      for (int i = 0; i < 8; i++) {
        mount.chmod();
        mount.vfs.syncAll();
      }
      leaveDirty(stage, stage.mount("B"));
      stage.newLeader();
      stage.plain.changeFolder();
      stage.attempt(mount::stat);
    }
  };

  /** Leases are believed for 3.2 s then, and lapse after 4. */
  private static final Duration SHORT_SESSION = Duration.ofSeconds(8);

  abstract void direct(Stage stage, Player mount);

  /** On a new filesystem in that folder. */
  Verdict play(Path data) {
    boolean lapses = this == SILENCE || this == END_OF_SILENCE;
    try (Stage stage = new Stage(data, lapses ? SHORT_SESSION : ServerSettings.SESSION_DEFAULT)) {
      direct(stage, stage.mount("A"));
      return stage.verdict();
    }
  }

  /** The first change brings the write lease; the second is acknowledged, and does not arrive. */
  private static void leaveDirty(Stage stage, Player mount) {
    mount.chmod();
    mount.wire.hold(Command.class);
    stage.attempt(mount::chmod);
  }

  /** Returns when the leader has told of the file, and the mount has not heard it. */
  private static Wire.Hold askSlowly(Stage stage, Player mount) {
    Wire.Hold answer = mount.wire.holdAnswersTo(LeasedQuery.class);
    stage.begin(mount::statByPath);
    answer.awaitOne();
    return answer;
  }

  /** The mount has a lease, and hears no recall; gives what holds its signs of life. */
  private static Wire.Hold cutOff(Player mount) {
    mount.stat();
    mount.wire.holdAnswersTo(AwaitRecall.class);
    return mount.wire.hold(LeasedKeepAlive.class);
  }

  /** Two, as the first may be on its way already. */
  private static void awaitKeepAlive(Player mount) {
    for (int i = 0; i < 2; i++) {
      Wire.Hold answer = mount.wire.holdAnswersTo(LeasedKeepAlive.class);
      answer.awaitOne();
      answer.release();
    }
  }
}
