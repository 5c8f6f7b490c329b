package io.distfs.rules.check;

import io.distfs.rules.row.BlockRecord;
import io.distfs.rules.row.CorruptStateException;
import io.distfs.rules.row.Counters;
import io.distfs.rules.row.Keys;
import io.distfs.rules.row.MetaReader;
import io.distfs.rules.row.Records;
import io.distfs.rules.row.Table;
import io.distfs.shared.cluster.ClusterMap;
import io.distfs.shared.id.ServerId;
import io.distfs.shared.message.VerifyReport;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.LongUnaryOperator;

/**
 * One run of the verifier: the view it looks at, and what its parts have found and counted so far.
 * Confined to one thread.
 */
final class Inspection {
  private final Records records;
  private final Counters counters;
  private final ClusterMap cluster;
  private final Relations relations;
  private final int talliedMax;
  private final List<String> problems = new ArrayList<>();

  /** Over a view, counting what names so many rows at once. */
  Inspection(Records records, int talliedMax, int bucketsMax) {
    this.records = records;
    this.talliedMax = talliedMax;
    this.counters = records.counters();
    this.cluster = records.clusterMap();
    this.relations = new Relations(records.reader(), counters, Math.max(1, bucketsMax));
    if (bucketsMax == 0) {
      relations.suspectAll();
    } else {
      relations.sum(this::isLost);
    }
  }

  Relations relations() {
    return relations;
  }

  Records records() {
    return records;
  }

  Counters counters() {
    return counters;
  }

  ClusterMap cluster() {
    return cluster;
  }

  /** Whether there is such a server, or was. */
  boolean isKnown(ServerId server) {
    return cluster.server(server) != null || records.members().knows(server);
  }

  /** A server that is on its way back brings what it has. */
  boolean isLost(BlockRecord block) {
    return !block
        .row()
        .survivesOn(
            server -> cluster.server(server) != null || records.members().waiting(server) != null);
  }

  List<String> problems() {
    return problems;
  }

  /** Notes a problem once, up to the limit of a report. */
  boolean hasRoom() {
    return problems.size() < VerifyReport.PROBLEMS_MAX;
  }

  void problem(String sentence) {
    if (problems.size() < VerifyReport.PROBLEMS_MAX && !problems.contains(sentence)) {
      problems.add(sentence);
    }
  }

  /** A count that is kept must be what counting gives. */
  void compare(String what, long kept, long counted) {
    if (kept != counted) {
      problem(what + " is kept as " + kept + ", counted " + counted);
    }
  }

  /** Shows a part every entry of a table; one that cannot be read is a problem of its own. */
  long each(Table table, Visitor visitor) {
    return each(table, Keys.FIRST, Keys.END, visitor);
  }

  long each(Table table, byte[] from, byte[] to, Visitor visitor) {
    return each(records.reader(), table, from, to, visitor);
  }

  long each(MetaReader reader, Table table, byte[] from, byte[] to, Visitor visitor) {
    long count = 0;
    try (MetaReader.Cursor cursor = reader.scan(table, from, to)) {
      while (cursor.next()) {
        count++;
        byte[] key = cursor.key();
        try {
          visitor.visit(key, cursor.value());
        } catch (CorruptStateException e) {
          problem(table + " key " + Keys.hex(key) + ": " + e.getMessage());
        }
      }
    }
    return count;
  }

  /**
   * As {@link #each(Table, Visitor)} for rows whose keys are one number, with how often each is
   * named.
   *
   * @param balance only its suspects are counted
   * @param names shows a tally all numbers that are named, again for every part of the suspects
   */
  long eachNamed(Table table, Balance balance, Consumer<RowTally> names, NamedVisitor visitor) {
    if (!balance.hasSuspects()) {
      return each(table, (key, value) -> visitor.visit(key, value, kept -> kept));
    }
    long count = 0;
    byte[] from = Keys.FIRST;
    // Suspects beyond one tally mean so many problems that the report is soon full.
    while (!Arrays.equals(from, Keys.END) && hasRoom()) {
      RowTally tally = new RowTally(records.reader(), table, from, talliedMax, balance);
      names.accept(tally);
      count +=
          each(
              table,
              from,
              tally.end(),
              (key, value) -> {
                long id = Keys.numberAt(key, 0);
                visitor.visit(key, value, kept -> balance.isSuspect(id) ? tally.of(id) : kept);
              });
      from = tally.end();
    }
    return count;
  }

  /** Looks at one entry. */
  interface Visitor {
    void visit(byte[] key, byte[] value);
  }

  /** Looks at one entry; the function turns the count that it keeps into the true one. */
  interface NamedVisitor {
    void visit(byte[] key, byte[] value, LongUnaryOperator counter);
  }
}
