import java.net.URI;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;

/** Copies a file within DistFS, through a client jar: SERVER KEY_FILE SOURCE TARGET. */
void main(String[] arguments) throws Exception {
  URI server = URI.create("distfs://" + arguments[0] + ":7400/");
  try (FileSystem fs = FileSystems.newFileSystem(server, Map.of("key-file", arguments[1]))) {
    Path source = fs.getPath(arguments[2]);
    Files.write(fs.getPath(arguments[3]), Files.readAllBytes(source));
  }
}
