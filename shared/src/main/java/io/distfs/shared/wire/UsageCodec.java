package io.distfs.shared.wire;

import io.distfs.shared.message.Answer;
import io.distfs.shared.setting.Quota;

/** Bytes of {@link Answer.Usage}. Stateless. */
final class UsageCodec {
  private static final int QUOTA_BYTES = 1 + 5 * Long.BYTES;

  private UsageCodec() {}

  static void write(WireWriter writer, Answer.Usage usage) {
    AnswerFields.write(writer, usage.statistics());
    writer.flag(usage.isEnabled());
    writer.u63("inodes to count", usage.inodesToCount());
    writer.count16("quotas", usage.quotas().size(), Answer.Usage.QUOTAS_MAX);
    for (Quota quota : usage.quotas()) {
      SettingsCodec.write(writer, quota.owner());
      writer.u63("bytes", quota.bytes());
      writer.u63("files", quota.files());
      writer.u63("limit of bytes", quota.bytesLimit());
      writer.u63("limit of files", quota.filesLimit());
    }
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
