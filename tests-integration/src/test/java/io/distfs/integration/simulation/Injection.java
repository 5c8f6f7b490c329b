package io.distfs.integration.simulation;

import io.distfs.integration.harness.SourceEdit;
import io.distfs.shared.file.DirectoryTree;
import java.io.IOException;
import java.io.InputStream;
import java.lang.instrument.ClassDefinition;
import java.lang.instrument.Instrumentation;
import java.lang.instrument.UnmodifiableClassException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Edited classes in the place of the product's, within this JVM, which thus keeps its compiled code
 * from one bug to the next. This class must be the JVM's agent.
 */
public final class Injection implements AutoCloseable {
  private static @Nullable Instrumentation instrumentation;

  private final List<ClassDefinition> originals;

  private Injection(List<ClassDefinition> originals) {
    this.originals = originals;
  }

  public static void premain(String options, Instrumentation given) {
    instrumentation = given;
  }

  /** Between runs only. */
  static Injection of(List<SourceEdit> edits) {
    List<ClassDefinition> originals = new ArrayList<>();
    List<ClassDefinition> edited = new ArrayList<>();
    try {
      for (Map.Entry<String, byte[]> file : compile(edits).entrySet()) {
        Class<?> type =
            Class.forName(
                file.getKey().replace(".class", "").replace('/', '.'),
                false,
                Injection.class.getClassLoader());
        try (InputStream original =
            Objects.requireNonNull(type.getResourceAsStream("/" + file.getKey()))) {
          originals.add(new ClassDefinition(type, original.readAllBytes()));
        }
        edited.add(new ClassDefinition(type, file.getValue()));
      }
    } catch (IOException | ClassNotFoundException e) {
      throw new IllegalStateException("cannot compile " + edits, e);
    }
    redefine(edited);
    return new Injection(originals);
  }

  /** By the paths of the class files. */
  private static Map<String, byte[]> compile(List<SourceEdit> edits) throws IOException {
    Map<String, byte[]> classes = new TreeMap<>();
    if (edits.isEmpty()) {
      return classes;
    }
    Path directory = Files.createTempDirectory("distfs-bug");
    try {
      SourceEdit.compile(edits, directory);
      try (Stream<Path> files = Files.walk(directory)) {
        for (Path file : files.filter(one -> one.toString().endsWith(".class")).toList()) {
          classes.put(directory.relativize(file).toString(), Files.readAllBytes(file));
        }
      }
    } finally {
      DirectoryTree.delete(directory);
    }
    return classes;
  }

  private static void redefine(List<ClassDefinition> classes) {
    try {
      Objects.requireNonNull(instrumentation, "the JVM has no agent")
          .redefineClasses(classes.toArray(ClassDefinition[]::new));
    } catch (ClassNotFoundException | UnmodifiableClassException e) {
      throw new IllegalStateException(e);
    }
  }

  @Override
  public void close() {
    redefine(originals);
  }
}
