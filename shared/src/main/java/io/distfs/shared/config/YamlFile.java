package io.distfs.shared.config;

import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.input.TextFile;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.dataformat.yaml.YAMLFactory;
import tools.jackson.dataformat.yaml.YAMLReadFeature;
import tools.jackson.dataformat.yaml.YAMLSchema;

/**
 * Reads a YAML file of one level, {@code key: value}, where a value is one word or a list of them.
 * Confined to one thread.
 */
final class YamlFile {
  /** Greatest size of a configuration file. */
  static final long BYTES_MAX = 1L << 20;

  /** In the core schema, {@code ~} is no value. Numbers stay text, so {@code 089} is no error. */
  private static final YAMLFactory FACTORY =
      YAMLFactory.builder()
          .yamlSchema(YAMLSchema.CORE)
          .disable(YAMLReadFeature.PARSE_OCTAL_NUMBERS)
          .build();

  private final Path file;
  private final JsonParser parser;
  private final Map<String, ConfigValue> values = new LinkedHashMap<>();

  private YamlFile(Path file, JsonParser parser) {
    this.file = file;
    this.parser = parser;
  }

  /** The values of a file by key, as they stand there; lists with commas between their words. */
  static Map<String, ConfigValue> read(Path file) {
    return parse(file, bytesOf(file));
  }

  /** As {@link #read}, for content that is not in the file yet. */
  static Map<String, ConfigValue> parse(Path file, byte[] content) {
    try (JsonParser parser =
        FACTORY.createParser(
            ObjectReadContext.empty(), TypedYaml.normalized(text(file, content)))) {
      return new YamlFile(file, parser).all();
    } catch (JacksonException e) {
      throw new FsException(
          Errno.EINVAL,
          file
              + " line "
              + e.getLocation().getLineNr()
              + ": want 'key: value'; "
              + problem(e.getOriginalMessage()),
          e);
    }
  }

  private static String text(Path file, byte[] content) {
    try {
      return TextFile.decode(content).text();
    } catch (FsException e) {
      throw new FsException(e.errno(), file + ": " + e.detail(), e);
    }
  }

  /** What the YAML reader has against it: the line above the last place it names. */
  private static String problem(String message) {
    List<String> lines = message.lines().map(String::strip).toList();
    int problem = 0;
    for (int i = 1; i < lines.size(); i++) {
      problem = lines.get(i).startsWith("in reader") ? i - 1 : problem;
    }
    return lines.get(problem);
  }

  private static byte[] bytesOf(Path file) {
    try {
      long size = Files.size(file);
      if (size > BYTES_MAX) {
        throw new FsException(Errno.EINVAL, file + " has " + size + " bytes, limit " + BYTES_MAX);
      }
      return Files.readAllBytes(file);
    } catch (NoSuchFileException e) {
      throw new FsException(Errno.ENOENT, "no configuration file " + file, e);
    } catch (AccessDeniedException e) {
      throw new FsException(Errno.EACCES, "configuration file " + file + " is not readable", e);
    } catch (IOException e) {
      throw new FsException(Errno.EIO, "reading configuration file " + file + ": " + e, e);
    }
  }

  private Map<String, ConfigValue> all() {
    JsonToken first = parser.nextToken();
    if (first == null) {
      return values; // nothing but comments
    }
    if (first != JsonToken.START_OBJECT) {
      throw bad("want 'key: value'", parser.getString());
    }
    while (parser.nextToken() == JsonToken.PROPERTY_NAME) {
      String key = parser.currentName();
      String source = place();
      String text = value(key, parser.nextToken());
      if (values.put(key, new ConfigValue(text, source)) != null) {
        throw bad("key is given twice", key);
      }
    }
    if (parser.nextToken() != null) {
      throw bad("want one document", "more");
    }
    return values;
  }

  private String value(String key, @Nullable JsonToken token) {
    if (token == JsonToken.START_ARRAY) {
      List<String> words = new ArrayList<>();
      for (JsonToken word = parser.nextToken();
          word != JsonToken.END_ARRAY;
          word = parser.nextToken()) {
        words.add(word(key, word));
      }
      return String.join(",", words);
    }
    return word(key, token);
  }

  private String word(String key, @Nullable JsonToken token) {
    if (token == null || !token.isScalarValue() || token == JsonToken.VALUE_NULL) {
      throw bad("want a value or a list of values, leave the key out for its default", key);
    }
    String text = parser.getString();
    if (text.indexOf(TextFile.UNDECODABLE) >= 0) {
      throw bad("this file is not UTF-8, save it as such", key + ": " + text);
    }
    return text;
  }

  private FsException bad(String why, String what) {
    return new FsException(Errno.EINVAL, place() + ": " + why + ", have '" + what + "'");
  }

  private String place() {
    return file + " line " + parser.currentTokenLocation().getLineNr();
  }
}
