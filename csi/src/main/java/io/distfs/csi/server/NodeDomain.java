package io.distfs.csi.server;

import io.distfs.shared.error.Reasons;
import io.distfs.shared.file.DurableFile;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A server's failure domain, from a label of its node. The file "domain" beside the configuration
 * keeps it, so that the server starts without the API server. A server that has no such file keeps
 * having no domain: giving it one would move blocks. Used by one thread; blocks.
 */
public final class NodeDomain {
  private static final Logger LOG = LoggerFactory.getLogger(NodeDomain.class);

  private final String label;
  private final Path config;
  private final Path kept;
  private final ApiObject node;

  /** For the node that the variable NODE names, and a configuration that each start writes anew. */
  public NodeDomain(String label, Path config) throws IOException {
    this.label = label;
    this.config = config;
    kept = config.resolveSibling("domain");
    node = ApiObject.node(System.getenv().getOrDefault("NODE", ""));
  }

  /** Reads the label. For a new server, this comes first. */
  void record() throws IOException {
    String domain =
        node.get().get("metadata") instanceof Map<?, ?> metadata
                && metadata.get("labels") instanceof Map<?, ?> labels
                && labels.get(label) instanceof String value
            ? value
            : "";
    // A label may be missing for a while, as on a node that is being set up again.
    if (!Files.exists(kept) || !(domain.isEmpty() || domain.equals(Files.readString(kept)))) {
      DurableFile.replace(kept, domain.getBytes(StandardCharsets.UTF_8));
    }
  }

  /** Adds the domain to the configuration, if this server has one. */
  void configure() throws IOException {
    if (!Files.exists(kept)) {
      return;
    }
    try {
      record();
    } catch (IOException e) {
      LOG.warn("keeping the last known failure domain: {}", Reasons.of(e));
    }
    String domain = Files.readString(kept).strip();
    if (!domain.isEmpty()) {
      // The value of a label has only letters, digits and "._-".
      Files.writeString(config, "\ndomain: \"" + domain + "\"\n", StandardOpenOption.APPEND);
    }
  }
}
