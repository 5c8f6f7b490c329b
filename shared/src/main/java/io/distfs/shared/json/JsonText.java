package io.distfs.shared.json;

import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.type.TypeReference;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.SerializationFeature;
import tools.jackson.databind.json.JsonMapper;

/** Maps, lists, strings, numbers and booleans as JSON text for programs. Stateless. */
public final class JsonText {
  private static final ObjectMapper MAPPER =
      JsonMapper.builderWithJackson2Defaults().enable(SerializationFeature.INDENT_OUTPUT).build();

  private JsonText() {}

  /**
   * The value as indented JSON, without a newline at the end.
   *
   * @throws IllegalArgumentException for a value JSON has no form for
   */
  public static String of(@Nullable Object value) {
    try {
      return MAPPER.writeValueAsString(value);
    } catch (JacksonException e) {
      throw new IllegalArgumentException("no JSON for " + value, e);
    }
  }

  /** A JSON object as mutable maps and lists. */
  public static Map<String, Object> parseObject(byte[] text) throws IOException {
    try {
      return MAPPER.readValue(text, new TypeReference<LinkedHashMap<String, Object>>() {});
    } catch (JacksonException e) {
      throw new IOException(e.getMessage(), e);
    }
  }
}
