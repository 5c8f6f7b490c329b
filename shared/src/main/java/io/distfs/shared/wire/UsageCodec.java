package io.distfs.shared.wire;

import io.distfs.shared.fs.Credentials;
import io.distfs.shared.message.Answer;
import io.distfs.shared.message.Query;
import io.distfs.shared.setting.Quota;
import io.distfs.shared.setting.QuotaStatus;
import java.util.List;

/** Bytes of {@link Answer.Usage} and {@link Answer.Limits}. Stateless. */
final class UsageCodec {
  private static final int QUOTA_BYTES = 1 + 5 * Long.BYTES;

  private UsageCodec() {}

  static void write(WireWriter writer, Answer.Usage usage) {
    AnswerFields.write(writer, usage.statistics());
    writer.flag(usage.isEnabled());
    writer.u63("inodes to count", usage.inodesToCount());
    writer.count16("quotas", usage.quotas().size(), Answer.Usage.QUOTAS_MAX);
    Decoding.writeAll(writer, usage.quotas(), UsageCodec::writeQuota);
  }

  private static void writeQuota(WireWriter writer, Quota quota) {
    SettingsCodec.write(writer, quota.owner());
    writer.u63("bytes", quota.bytes());
    writer.u63("files", quota.files());
    writer.u63("limit of bytes", quota.bytesLimit());
    writer.u63("limit of files", quota.filesLimit());
  }

  static void write(WireWriter writer, Query.GetLimits query) {
    IdCodec.write(writer, query.directory());
    Credentials user = query.user();
    writer.flag(user != null);
    if (user != null) {
      CredentialsCodec.write(writer, user);
    }
  }

  static Query.GetLimits readQuery(WireReader reader) {
    return new Query.GetLimits(
        IdCodec.readInode(reader), reader.flag("user") ? CredentialsCodec.read(reader) : null);
  }

  static void write(WireWriter writer, Answer.Limits limits) {
    writer.count16("quotas", limits.quotas().size(), Answer.Usage.QUOTAS_MAX);
    for (QuotaStatus status : limits.quotas()) {
      writeQuota(writer, status.quota());
      for (QuotaStatus.Soft soft : List.of(status.bytes(), status.files())) {
        writer.u63("soft limit", soft.limit());
        writer.i64(soft.graceEndSeconds());
      }
      writer.u63("removed bytes", status.removed().bytes());
      writer.u63("removed files", status.removed().files());
      BytesCodec.write(writer, "path", status.path(), WireLimits.ANSWER_BYTES_MAX);
    }
  }

  static Answer.Limits readLimits(WireReader reader) {
    return new Answer.Limits(
        Decoding.readAll(
            reader,
            reader.count16("quotas", Answer.Usage.QUOTAS_MAX, QUOTA_BYTES),
            in ->
                new QuotaStatus(
                    readQuota(in),
                    readSoft(in),
                    readSoft(in),
                    new QuotaStatus.Removed(in.u63("removed bytes"), in.u63("removed files")),
                    BytesCodec.read(in, "path", WireLimits.ANSWER_BYTES_MAX))));
  }

  private static QuotaStatus.Soft readSoft(WireReader reader) {
    return new QuotaStatus.Soft(reader.u63("soft limit"), reader.i64());
  }

  static Answer.Usage read(WireReader reader) {
    return new Answer.Usage(
        AnswerFields.readStatistics(reader),
        reader.flag("enabled"),
        reader.u63("inodes to count"),
        Decoding.readAll(
            reader,
            reader.count16("quotas", Answer.Usage.QUOTAS_MAX, QUOTA_BYTES),
            UsageCodec::readQuota));
  }

  private static Quota readQuota(WireReader reader) {
    return new Quota(
        SettingsCodec.readOwner(reader),
        reader.u63("bytes"),
        reader.u63("files"),
        reader.u63("limit of bytes"),
        reader.u63("limit of files"));
  }
}
