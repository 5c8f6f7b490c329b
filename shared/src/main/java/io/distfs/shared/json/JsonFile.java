package io.distfs.shared.json;

import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.file.DurableFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import tools.jackson.core.JacksonException;
import tools.jackson.core.StreamReadFeature;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.SerializationFeature;
import tools.jackson.databind.json.JsonMapper;

/**
 * A record in a small file as JSON, replaced as a whole. Stateless. Unknown and missing fields are
 * errors: such a file is written by a program, never by hand.
 */
public final class JsonFile {
  /** Greatest size of a file that is read. */
  public static final long BYTES_MAX = 1L << 20;

  private static final ObjectMapper MAPPER =
      JsonMapper.builderWithJackson2Defaults()
          .enable(SerializationFeature.INDENT_OUTPUT)
          .enable(DeserializationFeature.FAIL_ON_MISSING_CREATOR_PROPERTIES)
          .enable(DeserializationFeature.FAIL_ON_NULL_CREATOR_PROPERTIES)
          .enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
          .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
          .build();

  private JsonFile() {}

  /**
   * Reads a record.
   *
   * @throws FsException EINVAL if the file does not hold such a record, naming file and place; EIO
   *     if it cannot be read
   */
  public static <T> T read(Path file, Class<T> type) {
    try {
      if (Files.size(file) > BYTES_MAX) {
        throw new FsException(
            Errno.EINVAL, file + " has " + Files.size(file) + " bytes, limit " + BYTES_MAX);
      }
      return MAPPER.readValue(Files.readAllBytes(file), type);
    } catch (JacksonException e) {
      throw new FsException(Errno.EINVAL, file + " is damaged: " + e.getOriginalMessage(), e);
    } catch (IOException e) {
      throw new FsException(Errno.EIO, "reading " + file + ": " + e, e);
    }
  }

  /** Writes a record: a crash leaves the old file or the new one, and the new one stays. */
  public static void write(Path file, Object value) throws IOException {
    DurableFile.replace(file, MAPPER.writeValueAsBytes(value));
  }
}
