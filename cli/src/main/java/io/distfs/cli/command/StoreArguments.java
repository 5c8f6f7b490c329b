package io.distfs.cli.command;

import io.distfs.backup.bucket.CredentialsFile;
import io.distfs.client.backup.BackupPath;
import io.distfs.shared.config.ByteSize;
import io.distfs.shared.error.FsException;
import io.distfs.shared.error.Reasons;
import io.distfs.shared.fs.StorageClass;
import io.distfs.shared.store.BackupId;
import io.distfs.shared.store.ClusterKey;
import io.distfs.shared.store.SecretFile;
import io.distfs.shared.store.StoreCredentials;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.Function;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/**
 * Reads the arguments of the commands for stores. A bad one is a usage error, and its message
 * quotes no secret.
 */
final class StoreArguments {
  private static final int FILE_BYTES_MAX = 64 << 10;

  private StoreArguments() {}

  /** The name of a store. */
  static final class Name implements ITypeConverter<StorageClass.InStore> {
    @Override
    public StorageClass.InStore convert(String text) {
      try {
        return new StorageClass.InStore(text);
      } catch (IllegalArgumentException e) {
        throw new TypeConversionException(e.getMessage());
      }
    }
  }

  /** The content of a credentials file. */
  static final class Credentials implements ITypeConverter<StoreCredentials> {
    @Override
    public StoreCredentials convert(String file) {
      return read(file, CredentialsFile::parse);
    }
  }

  /** The content of a key file. */
  static final class KeyFile implements ITypeConverter<ClusterKey> {
    @Override
    public ClusterKey convert(String file) {
      if (file.matches("(?s).*[0-9a-f]{72}.*")) {
        throw new TypeConversionException("expected the name of a file, not the key itself");
      }
      return read(file, ClusterKey::parse);
    }
  }

  /** The ID of a backup. */
  static final class Backup implements ITypeConverter<BackupId> {
    @Override
    public BackupId convert(String text) {
      BackupId id = BackupId.parse(text);
      if (id == null) {
        throw new TypeConversionException(
            "expected an ID from 'distfs backup list', such as 20261229T010203Z-5f3a9c1e");
      }
      return id;
    }
  }

  /** The content of a file of certificates. */
  static final class PemFile implements ITypeConverter<String> {
    @Override
    public String convert(String file) {
      return read(file, bytes -> String.join("\n", SecretFile.lines(bytes)) + "\n");
    }
  }

  private static <T> T read(String file, Function<byte[], T> parser) {
    try (InputStream in = file.equals("-") ? System.in : Files.newInputStream(Path.of(file))) {
      byte[] bytes = in.readNBytes(FILE_BYTES_MAX + 1);
      if (bytes.length > FILE_BYTES_MAX) {
        throw new TypeConversionException(file + " is larger than 64 KiB");
      }
      return parser.apply(bytes);
    } catch (IOException e) {
      throw new TypeConversionException("cannot read " + file + ": " + Reasons.of(e));
    } catch (FsException e) {
      throw new TypeConversionException(file + ": " + e.detail());
    }
  }

  /** Bytes per second; 0 for off. */
  static final class Rate implements ITypeConverter<Long> {
    @Override
    public Long convert(String text) {
      if (text.equals("off")) {
        return 0L;
      }
      Long bytes = ByteSize.parse(text.replaceFirst("/s$", ""));
      if (bytes == null || bytes == 0) {
        throw new TypeConversionException("expected bytes per second, such as 10MiB, or off");
      }
      return bytes;
    }
  }

  /** A path within a backup. */
  static final class InBackup implements ITypeConverter<BackupPath> {
    @Override
    public BackupPath convert(String text) {
      try {
        return new BackupPath(text);
      } catch (FsException e) {
        throw new TypeConversionException(e.detail());
      }
    }
  }
}
