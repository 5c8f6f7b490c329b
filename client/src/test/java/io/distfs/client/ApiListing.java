package io.distfs.client;

import static java.util.stream.Collectors.joining;

import java.io.IOException;
import java.lang.reflect.Constructor;
import java.lang.reflect.Executable;
import java.lang.reflect.Field;
import java.lang.reflect.Member;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The format of the listings that {@code ReleasedApiTest} reads, and the program that prints one.
 */
final class ApiListing {
  private static final Set<String> OF_EVERY_OBJECT = Set.of("equals", "hashCode", "toString");
  private static final Pattern OWN_TYPE = Pattern.compile("\\b(client|shared|server)\\.[\\w.$]+");

  private ApiListing() {}

  /**
   * Prints the listing of the release on the class path, without members that name internal types.
   *
   * @param arguments the path of that release's supported-types.txt
   */
  public static void main(String[] arguments) throws IOException, ClassNotFoundException {
    List<Class<?>> types = new ArrayList<>();
    for (String line : Files.readAllLines(Path.of(arguments[0]))) {
      if (!line.isBlank() && !line.startsWith("#")) {
        String binaryName = line.replaceAll("(?<=[A-Z]\\w{0,99})\\.", "\\$");
        types.add(Class.forName(binaryName, false, ApiListing.class.getClassLoader()));
      }
    }
    List<String> supported = types.stream().map(ApiListing::name).toList();
    System.out.print(types.stream().map(type -> paragraph(type, supported)).collect(joining("\n")));
  }

  private static String paragraph(Class<?> type, List<String> supported) {
    Predicate<Member> isOwn =
        member ->
            member.getDeclaringClass() == type
                && !member.isSynthetic()
                && !OF_EVERY_OBJECT.contains(member.getName());
    return members(type, isOwn).stream()
        .filter(
            line -> OWN_TYPE.matcher(line).results().allMatch(it -> supported.contains(it.group())))
        .map(line -> "  " + line + "\n")
        .collect(joining("", type.getName() + "\n", ""));
  }

  /** A line for each interface and public member, inherited members included. */
  static SortedSet<String> members(Class<?> type) {
    return members(type, _ -> true);
  }

  private static SortedSet<String> members(Class<?> type, Predicate<Member> isListed) {
    SortedSet<String> members = new TreeSet<>();
    for (Class<?> implemented : type.getInterfaces()) {
      members.add("implements " + name(implemented));
    }
    for (Constructor<?> constructor : type.getConstructors()) {
      members.add("new" + parameters(constructor));
    }
    for (Field field : type.getFields()) {
      if (isListed.test(field)) {
        members.add(label(field) + ": " + name(field.getType()));
      }
    }
    for (Method method : type.getMethods()) {
      if (isListed.test(method)) {
        members.add(label(method) + parameters(method) + ": " + name(method.getReturnType()));
      }
    }
    return members;
  }

  private static String label(Member member) {
    return (Modifier.isStatic(member.getModifiers()) ? "static " : "") + member.getName();
  }

  private static String parameters(Executable executable) {
    return Stream.of(executable.getParameterTypes())
        .map(ApiListing::name)
        .collect(joining(", ", "(", ")"));
  }

  private static String name(Class<?> type) {
    return type.getTypeName().replaceFirst("^(io\\.distfs|java\\.lang)\\.", "");
  }
}
