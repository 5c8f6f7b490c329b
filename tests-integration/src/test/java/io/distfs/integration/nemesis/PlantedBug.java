package io.distfs.integration.nemesis;

import com.google.errorprone.annotations.Immutable;
import io.distfs.integration.harness.SourceEdit;
import io.distfs.server.assembly.ServerParts;
import java.util.ArrayList;
import java.util.List;

/**
 * Servers that break one promise each, and what has to go wrong for clients to notice. Who leads is
 * not known, so most faults come to all servers, or to one after the other.
 */
public enum PlantedBug {
  ANSWERS_BEFORE_THE_FORCE(PlantedParts.Unforced::new, Sign.NO_ORDER) {
    @Override
    List<Fault> faults() {
      return List.of(
          new Fault(Fault.Kind.POWER_CUT, ALL, 2000, 5000),
          new Fault(Fault.Kind.POWER_CUT, ALL, 10_000, 12_000));
    }
  },

  READS_WITHOUT_BARRIER(PlantedParts.NoBarrier::new, Sign.NO_ORDER) {
    @Override
    List<Fault> faults() {
      return oneAfterTheOther(Fault.Kind.CUT_OFF);
    }
  },

  /** The table of outcomes is not looked into. */
  REPEATED_COMMANDS_HAPPEN_AGAIN(PlantedParts.NoOutcomes::new, Sign.WRONG_ERROR) {
    @Override
    List<Fault> faults() {
      return oneAfterTheOther(Fault.Kind.KILL);
    }
  },

  /** On one server: its state is not the others'. */
  A_RULE_CHANGES_WITHOUT_A_LEVEL(PlantedParts.NewRule::new, Sign.UNSOUND) {
    @Override
    List<Fault> faults() {
      return List.of(new Fault(Fault.Kind.KILL, List.of(1), 2000, 3000));
    }
  },

  /** Each drain then takes one real replica. The fault only makes the round last. */
  A_COPY_IS_DROPPED_BEFORE_THE_NEXT_COUNTS(PlantedParts.DropFirst::new, Sign.MISSING_REPLICAS) {
    @Override
    List<Fault> faults() {
      return List.of(new Fault(Fault.Kind.PAUSE, List.of(3), 30_000, 31_000));
    }

    @Override
    Scenario scenario(long seed) {
      return new Scenario(seed, ALL.size() + 1, faults());
    }
  },

  /** The second time no extent matches, so the live block is deleted. */
  A_REPACK_IS_APPLIED_TWICE(() -> ServerParts.USUAL, Sign.WRONG_ERROR) {
    @Override
    public List<SourceEdit> edits() {
      return List.of(
          new SourceEdit("rules", "rules/apply/RepackGrantRule", "!grant.contains(block)", "false"),
          new SourceEdit(
              "server",
              "server/leader/LeaderGrant",
              "return context.commit(",
              "if (renewal instanceof Mutation.GrantRepack) context.commands().propose(mutation); return context.commit("));
    }
  },

  /** It undoes a write that comes while its block is built. */
  A_REPACK_DOES_NOT_COMPARE_THE_OLD_BLOCK(() -> ServerParts.USUAL, Sign.WRONG_BYTES) {
    @Override
    public List<SourceEdit> edits() {
      return List.of(
          new SourceEdit(
              "rules",
              "rules/apply/RepackRule",
              "StoredExtents.isPartOf(found, source)",
              "found.offset() >= source.offset()"));
    }
  },

  /** With sweeps so frequent that one meets a block between its build and its commit. */
  THE_GRANT_OF_COMPACTION_IS_SWEPT(() -> ServerParts.USUAL, Sign.WRONG_ERROR) {
    @Override
    public List<SourceEdit> edits() {
      return List.of(
          new SourceEdit(
              "rules",
              "rules/query/StateFacts",
              "RepackGrant.read(records.reader()).contains(block)",
              "false"),
          new SourceEdit("server", "server/repair/StoreAudit", "lastWalk == null ||", "true ||"),
          new SourceEdit(
              "server",
              "server/assembly/RepairServices",
              "\"sweep\", AUDIT_PERIOD",
              "\"sweep\", Duration.ofMillis(5)"));
    }
  },

  /** The state does not say how far its log went, and nobody knows such a folder. */
  AN_OLD_FOLDER_VOTES(PlantedParts.NoLogNotes::new, Sign.NO_ORDER) {
    @Override
    List<Fault> faults() {
      return List.of(
          new Fault(Fault.Kind.OLD_FOLDER, List.of(3), 2000, 26_000),
          new Fault(Fault.Kind.KILL, List.of(2), 12_000, 26_500),
          new Fault(Fault.Kind.KILL, List.of(1), 25_000, 40_000));
    }
  };

  private static final List<Integer> ALL = List.of(1, 2, 3);
  private static final int FIRST_MILLIS = 2000;
  private static final int LONG_MILLIS = 5000;
  private static final int PERIOD_MILLIS = 8000;

  private final Making parts;

  private final Sign sign;

  PlantedBug(Making parts, Sign sign) {
    this.parts = parts;
    this.sign = sign;
  }

  /** What is to be said of a round with the bug. */
  private enum Sign {
    NO_ORDER("no order explains"),
    WRONG_ERROR("was told E"),
    WRONG_BYTES(Overwriter.WRONG),
    MISSING_REPLICAS(Round.NEEDED_REPAIR),
    UNSOUND("distfs verify said");

    private final String words;

    Sign(String words) {
      this.words = words;
    }
  }

  String sign() {
    return sign.words;
  }

  /** Whether what was wrong in a round is this bug's doing, and not just a busy machine's. */
  boolean isShownBy(List<String> wrong) {
    return wrong.stream().anyMatch(text -> text.contains(sign()));
  }

  /** Whether it takes {@code distfs verify} to see it, as clients notice nothing. */
  boolean needsVerify() {
    return sign == Sign.UNSOUND;
  }

  /** Makes the parts of one server. */
  @Immutable
  @FunctionalInterface
  interface Making {
    ServerParts make();
  }

  public ServerParts parts() {
    return parts.make();
  }

  /** By default one that only makes the round last. */
  List<Fault> faults() {
    return List.of(new Fault(Fault.Kind.PAUSE, List.of(3), 20_000, 20_500));
  }

  /** For a bug in what {@link ServerParts} cannot replace. */
  public List<SourceEdit> edits() {
    return List.of();
  }

  /** What shows it; the seed is for the clients. */
  Scenario scenario(long seed) {
    return new Scenario(seed, ALL.size(), faults());
  }

  private static List<Fault> oneAfterTheOther(Fault.Kind kind) {
    List<Fault> faults = new ArrayList<>();
    int at = FIRST_MILLIS;
    for (int server : ALL) {
      faults.add(new Fault(kind, List.of(server), at, at + LONG_MILLIS));
      at += PERIOD_MILLIS;
    }
    return faults;
  }
}
