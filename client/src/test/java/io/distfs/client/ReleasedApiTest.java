package io.distfs.client;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;
import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.InputStream;
import java.lang.reflect.Constructor;
import java.lang.reflect.Executable;
import java.lang.reflect.Field;
import java.lang.reflect.Member;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Programs compiled against a released client library still link. Each release has a listing, taken
 * from its jar and never edited: a paragraph per public class, a line per public member.
 */
class ReleasedApiTest {
  @ParameterizedTest
  @ValueSource(strings = "api-0a000d2a.txt")
  void everyReleasedClassAndMemberIsStillPublic(String listing)
      throws IOException, ClassNotFoundException {
    List<String> missing = new ArrayList<>();
    for (String paragraph : read(listing).split("\n\n", -1)) {
      List<String> lines = paragraph.lines().map(String::strip).toList();
      Class<?> type = Class.forName(lines.getFirst(), false, getClass().getClassLoader());
      assertThat(type).isPublic();
      Set<String> present = members(type);
      lines.stream()
          .skip(1)
          .filter(member -> !present.contains(member))
          .forEach(member -> missing.add(name(type) + " " + member));
    }
    assertThat(missing).as("released members: keep them, deprecated if unused").isEmpty();
  }

  private static String read(String listing) throws IOException {
    try (InputStream in = requireNonNull(ReleasedApiTest.class.getResourceAsStream(listing))) {
      return new String(in.readAllBytes(), UTF_8);
    }
  }

  private static Set<String> members(Class<?> type) {
    Set<String> members = new HashSet<>();
    for (Class<?> implemented : type.getInterfaces()) {
      members.add("implements " + name(implemented));
    }
    for (Constructor<?> constructor : type.getConstructors()) {
      members.add("new" + parameters(constructor));
    }
    for (Field field : type.getFields()) {
      members.add(label(field) + ": " + name(field.getType()));
    }
    for (Method method : type.getMethods()) {
      members.add(label(method) + parameters(method) + ": " + name(method.getReturnType()));
    }
    return members;
  }

  private static String label(Member member) {
    return (Modifier.isStatic(member.getModifiers()) ? "static " : "") + member.getName();
  }

  private static String parameters(Executable executable) {
    return Stream.of(executable.getParameterTypes())
        .map(ReleasedApiTest::name)
        .collect(joining(", ", "(", ")"));
  }

  private static String name(Class<?> type) {
    return type.getTypeName().replaceFirst("^(io\\.distfs|java\\.lang)\\.", "");
  }
}
