package io.distfs.client.nio;

import io.distfs.shared.fs.Credentials;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/** The identity that a filesystem acts with. Immutable. */
public record Caller(Credentials credentials, int umask) {
  private static final Path STATUS = Path.of("/proc/self/status");

  /** In the lines Uid and Gid, the ID that applies to files. */
  private static final int FILESYSTEM_ID = 3;

  /** The current IDs and umask of this process. */
  public static Caller ofThisProcess() throws IOException {
    List<String> status = Files.readAllLines(STATUS, StandardCharsets.ISO_8859_1);
    return new Caller(
        new Credentials(
            Integer.parseUnsignedInt(field(status, "Uid:").get(FILESYSTEM_ID)),
            Integer.parseUnsignedInt(field(status, "Gid:").get(FILESYSTEM_ID)),
            field(status, "Groups:").stream()
                .limit(Credentials.GROUPS_MAX)
                .map(Integer::parseUnsignedInt)
                .toList()),
        Integer.parseInt(field(status, "Umask:").getFirst(), 8));
  }

  private static List<String> field(List<String> status, String label) throws IOException {
    String line =
        status.stream()
            .filter(each -> each.startsWith(label))
            .findFirst()
            .orElseThrow(() -> new IOException(STATUS + " has no line " + label));
    return Pattern.compile("[0-9]+").matcher(line).results().map(MatchResult::group).toList();
  }
}
