package io.distfs.rules.check;

import io.distfs.rules.query.StateFacts;
import io.distfs.rules.query.StateHash;
import io.distfs.rules.row.CorruptStateException;
import io.distfs.rules.row.MetaReader;
import io.distfs.rules.row.Records;
import io.distfs.shared.message.VerifyReport;
import java.util.List;

/**
 * The filesystem's own fsck: reads every table and compares what each says of the others. Changes
 * nothing. Stateless; give it a snapshot.
 */
public final class Verifier {
  private Verifier() {}

  /** Everything that is wrong, a sentence each, at most {@link VerifyReport#PROBLEMS_MAX}. */
  public static List<String> problems(MetaReader reader) {
    return problems(reader, RowTally.ROWS_MAX);
  }

  static List<String> problems(MetaReader reader, int talliedMax) {
    return problems(reader, talliedMax, Buckets.COUNT_MAX);
  }

  /** With 0 buckets every row is looked up, which must find the same. */
  static List<String> problems(MetaReader reader, int talliedMax, int bucketsMax) {
    Records records = new Records(reader);
    try {
      records.level();
      records.applied();
      Inspection inspection = new Inspection(records, talliedMax, bucketsMax);
      new DirectoryCheck(inspection).run();
      new InodeCheck(inspection).run();
      new ContentCheck(inspection).run();
      new SnapshotCheck(inspection).run();
      new SessionCheck(inspection).run();
      new LockCheck(inspection).run();
      new TrashCheck(inspection).run();
      SettingsCheck.check(inspection);
      ReferenceCheck.check(inspection);
      new UsageCheck(inspection).run();
      new AccessCheck(inspection).run();
      new AuditCheck(inspection).run();
      return List.copyOf(inspection.problems());
    } catch (CorruptStateException e) {
      return List.of("the state cannot be read: " + e.getMessage());
    }
  }

  /** The problems, with the hash of the state and its size. */
  public static VerifyReport verify(MetaReader reader) {
    return verify(reader, hash(reader));
  }

  /** Adds the problems to the result of {@link #hash}. */
  public static VerifyReport verify(MetaReader reader, VerifyReport hashed) {
    return new VerifyReport(
        hashed.appliedIndex(),
        hashed.stateHash(),
        hashed.inodes(),
        hashed.blocks(),
        problems(reader));
  }

  /** Only the hash and the size, in one scan. */
  public static VerifyReport hash(MetaReader reader) {
    long hash = StateHash.of(reader);
    StateFacts facts = new StateFacts(reader);
    try {
      return new VerifyReport(
          facts.appliedIndex(), hash, facts.inodes(), facts.blocks(), List.of());
    } catch (CorruptStateException _) {
      // It will be among the problems; there are no numbers to give.
      return new VerifyReport(0, hash, 0, 0, List.of());
    }
  }
}
