package io.distfs.shared.json;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.type.TypeReference;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.SerializationFeature;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Maps, lists, strings, numbers and booleans as JSON text for programs. Stateless. */
public final class JsonText {
  private static final ObjectMapper MAPPER =
      new ObjectMapper().enable(SerializationFeature.INDENT_OUTPUT);

  private JsonText() {}

  /**
   * The value as indented JSON, without a newline at the end.
   *
   * @throws IllegalArgumentException for a value JSON has no form for
   */
  public static String of(@Nullable Object value) {
    try {
      return MAPPER.writeValueAsString(value);
    } catch (JsonProcessingException e) {
      throw new IllegalArgumentException("no JSON for " + value, e);
    }
  }

  /** A JSON object as mutable maps and lists. */
  public static Map<String, Object> parseObject(byte[] text) throws IOException {
    return MAPPER.readValue(text, new TypeReference<LinkedHashMap<String, Object>>() {});
  }
}
