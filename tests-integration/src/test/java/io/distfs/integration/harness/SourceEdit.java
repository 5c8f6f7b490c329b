package io.distfs.integration.harness;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import javax.tools.ToolProvider;

/**
 * Injects a bug: replaces a text wherever it is in the source of a class.
 *
 * @param type its path below io/distfs, without the extension
 */
public record SourceEdit(String module, String type, String text, String by) {
  /** Compiles the edited classes into an empty directory; fails where a text is not there. */
  public static void compile(List<SourceEdit> edits, Path into) throws IOException {
    List<String> options =
        new ArrayList<>(
            List.of(
                "-proc:none", "-cp", System.getProperty("java.class.path"), "-d", into.toString()));
    for (SourceEdit edit : edits) {
      Path original =
          Checkout.file(edit.module + "/src/main/java/io/distfs/" + edit.type + ".java");
      Path copy = into.resolve(original.getFileName());
      String source = Files.readString(Files.exists(copy) ? copy : original);
      assertThat(source.contains(edit.text)).as("'%s' in %s", edit.text, original).isTrue();
      options.add(Files.writeString(copy, source.replace(edit.text, edit.by)).toString());
    }
    int status =
        ToolProvider.getSystemJavaCompiler()
            .run(System.in, System.out, System.err, options.toArray(String[]::new));
    assertThat(status).as("status of the compiler").isZero();
  }
}
