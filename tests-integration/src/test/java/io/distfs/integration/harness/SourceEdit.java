package io.distfs.integration.harness;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import javax.tools.ToolProvider;

/**
 * Injects a bug: replaces a text wherever it is in the source of a class.
 *
 * @param type its path below io/distfs, without the extension
 */
public record SourceEdit(String module, String type, String text, String by) {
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
  public static void compile(List<SourceEdit> edits, Path into) throws IOException {
    List<String> options =
        new ArrayList<>(
            List.of(
                "-proc:none", "-cp", System.getProperty("java.class.path"), "-d", into.toString()));
    for (Map.Entry<Path, String> edited : apply(edits).entrySet()) {
      Path copy = into.resolve(edited.getKey().getFileName());
      options.add(Files.writeString(copy, edited.getValue()).toString());
    }
    int status =
        ToolProvider.getSystemJavaCompiler()
            .run(System.in, System.out, System.err, options.toArray(String[]::new));
    assertThat(status).as("status of the compiler").isZero();
  }
}
