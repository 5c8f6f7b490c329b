package io.distfs.benchmark.mount;

import io.distfs.shared.workload.Report;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** Single-statement transactions of the {@code sqlite3} shell, in WAL mode with full syncs. */
final class DatabaseWorkload {
  private final Path database;
  private final int transactions;

  DatabaseWorkload(Path database, int transactions) {
    this.database = database;
    this.transactions = transactions;
  }

  void run(Report report) throws IOException, InterruptedException {
    execute("PRAGMA journal_mode=WAL; CREATE TABLE t(value);");
    repeat("sqlite_insert", "INSERT INTO t VALUES(randomblob(200));", report);
    repeat("sqlite_select", "SELECT length(value) FROM t WHERE rowid=1;", report);
    Files.delete(database);
  }

  private void repeat(String name, String statement, Report report)
      throws IOException, InterruptedException {
    long begin = report.begin(name);
    execute("PRAGMA synchronous=FULL;" + statement.repeat(transactions));
    report.rate(name, transactions, System.nanoTime() - begin, "ops/s");
  }

  private void execute(String sql) throws IOException, InterruptedException {
    Target.run(List.of("sqlite3", "-bail", database.toString(), ".output /dev/null", sql));
  }
}
