package io.distfs.shared.wire;

import static io.distfs.shared.wire.Codecs.bytes32;
import static io.distfs.shared.wire.Codecs.list16;
import static io.distfs.shared.wire.CredentialsCodec.CREDENTIALS;
import static io.distfs.shared.wire.IdCodec.INODE;

import io.distfs.shared.fs.FilesystemStatistics;
import io.distfs.shared.message.Answer.Limits;
import io.distfs.shared.message.Answer.Savings;
import io.distfs.shared.message.Answer.Statistics;
import io.distfs.shared.message.Answer.Usage;
import io.distfs.shared.message.Query.GetLimits;
import io.distfs.shared.message.Query.ListLimits;
import io.distfs.shared.message.Query.ListQuotas;
import io.distfs.shared.setting.Quota;
import io.distfs.shared.setting.QuotaStatus;
import io.distfs.shared.setting.QuotaStatus.Removed;
import io.distfs.shared.setting.QuotaStatus.Soft;

/** Bytes of the queries about usage and quotas, and of their responses. Stateless. */
final class UsageCodec {
  private UsageCodec() {}

  static ListQuotas listQuotas(FieldIo<ListQuotas> io) {
    return new ListQuotas(io.field(SettingsCodec.OWNER, ListQuotas::after));
  }

  static ListLimits listLimits(FieldIo<ListLimits> io) {
    return new ListLimits(io.field(SettingsCodec.OWNER, ListLimits::after));
  }

  static GetLimits getLimits(FieldIo<GetLimits> io) {
    return new GetLimits(
        io.field(INODE, GetLimits::directory), io.optional("user", CREDENTIALS, GetLimits::user));
  }

  static Statistics statistics(FieldIo<Statistics> io) {
    return new Statistics(io.field(UsageCodec::filesystem, Statistics::statistics));
  }

  private static FilesystemStatistics filesystem(FieldIo<FilesystemStatistics> io) {
    return new FilesystemStatistics(
        io.u63("total bytes", FilesystemStatistics::totalBytes),
        io.u63("free bytes", FilesystemStatistics::freeBytes),
        io.u63("inodes used", FilesystemStatistics::inodesUsed),
        io.u63("inodes free", FilesystemStatistics::inodesFree));
  }

  static Savings savings(FieldIo<Savings> io) {
    return new Savings(
        io.i64(Savings::compressionBytes),
        io.i64(Savings::dedupBytes),
        io.i64(Savings::dedupPendingBlocks));
  }

  static Usage usage(FieldIo<Usage> io) {
    return new Usage(
        io.field(UsageCodec::filesystem, Usage::statistics),
        io.flag("enabled", Usage::isEnabled),
        io.u63("inodes to count", Usage::inodesToCount),
        io.field(list16("quotas", Usage.QUOTAS_MAX, UsageCodec::quota), Usage::quotas));
  }

  private static Quota quota(FieldIo<Quota> io) {
    return new Quota(
        io.field(SettingsCodec.OWNER, Quota::owner),
        io.u63("bytes", Quota::bytes),
        io.u63("files", Quota::files),
        io.u63("limit of bytes", Quota::bytesLimit),
        io.u63("limit of files", Quota::filesLimit));
  }

  static Limits limits(FieldIo<Limits> io) {
    return new Limits(
        io.field(list16("quotas", Usage.QUOTAS_MAX, UsageCodec::status), Limits::quotas));
  }

  private static QuotaStatus status(FieldIo<QuotaStatus> io) {
    return new QuotaStatus(
        io.field(UsageCodec::quota, QuotaStatus::quota),
        io.field(UsageCodec::soft, QuotaStatus::bytes),
        io.field(UsageCodec::soft, QuotaStatus::files),
        io.field(UsageCodec::removed, QuotaStatus::removed),
        io.field(bytes32("path", WireLimits.ANSWER_BYTES_MAX), QuotaStatus::path));
  }

  private static Soft soft(FieldIo<Soft> io) {
    return new Soft(io.u63("soft limit", Soft::limit), io.i64(Soft::graceEndSeconds));
  }

  private static Removed removed(FieldIo<Removed> io) {
    return new Removed(
        io.u63("removed bytes", Removed::bytes), io.u63("removed files", Removed::files));
  }
}
