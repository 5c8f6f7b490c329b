package io.distfs.integration.harness;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import javax.tools.JavaCompiler;
import javax.tools.StandardJavaFileManager;
import javax.tools.StandardLocation;
import javax.tools.ToolProvider;

/**
 * Injects a bug: replaces a text wherever it is in the source of a class.
 *
 * @param type its path below io/distfs, without the extension
 */
public record SourceEdit(String module, String type, String text, String by) {
  private static final JavaCompiler COMPILER = ToolProvider.getSystemJavaCompiler();

  /** Keeps the jars of the class path open: indexing them takes longer than compiling a class. */
  private static final StandardJavaFileManager FILES =
      COMPILER.getStandardFileManager(null, null, StandardCharsets.UTF_8);

  /** The edited text of each source file, which stays as it is; fails where a text is not there. */
  public static Map<Path, String> apply(List<SourceEdit> edits) throws IOException {
    Map<Path, String> sources = new LinkedHashMap<>();
    for (SourceEdit edit : edits) {
      Path original =
          Checkout.file(edit.module + "/src/main/java/io/distfs/" + edit.type + ".java");
      String source =
          sources.containsKey(original) ? sources.get(original) : Files.readString(original);
      assertThat(source.contains(edit.text)).as("'%s' in %s", edit.text, original).isTrue();
      sources.put(original, source.replace(edit.text, edit.by));
    }
    return sources;
  }

  /** Compiles the edited classes into an empty directory; fails where a text is not there. */
  public static synchronized void compile(List<SourceEdit> edits, Path into) throws IOException {
    List<Path> copies = new ArrayList<>();
    for (Map.Entry<Path, String> edited : apply(edits).entrySet()) {
      copies.add(Files.writeString(into.resolve(edited.getKey().getFileName()), edited.getValue()));
    }
    FILES.setLocationFromPaths(StandardLocation.CLASS_OUTPUT, List.of(into));
    StringWriter messages = new StringWriter();
    JavaCompiler.CompilationTask task =
        COMPILER.getTask(
            messages,
            FILES,
            null,
            List.of("-proc:none"),
            null,
            FILES.getJavaFileObjectsFromPaths(copies));
    assertThat(task.call()).as(messages::toString).isTrue();
  }
}
