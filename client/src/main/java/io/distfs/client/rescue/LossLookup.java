package io.distfs.client.rescue;

import io.distfs.client.call.Waiting;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.fs.FileName;
import io.distfs.shared.message.Answer;
import io.distfs.shared.message.Query;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Function;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Asks the servers for the paths and owners that a {@link Loss} lacks, as those of a successor do.
 * One caller at a time.
 */
final class LossLookup {
  private static final Logger LOG = LoggerFactory.getLogger(LossLookup.class);

  /** The only copy of the content is in memory meanwhile, and the servers are often unreachable. */
  private static final Duration WAIT_MAX = Duration.ofSeconds(2);

  private final Function<Query, Answer> servers;
  private final Executor background;
  private CompletableFuture<Void> running = CompletableFuture.completedFuture(null);

  LossLookup(Function<Query, Answer> servers, Executor background) {
    this.servers = servers;
    this.background = background;
  }

  /** Adds what the servers tell in time. Asks nothing while an earlier query still waits. */
  void complete(Loss loss) {
    List<Query> queries = new ArrayList<>();
    loss.withoutOwner().forEach(inode -> queries.add(new Query.GetAttributes(inode)));
    loss.withoutPath().forEach(inode -> queries.add(new Query.GetPath(inode)));
    if (queries.isEmpty() || !running.isDone()) {
      return;
    }
    Map<Query, Answer> answers = new ConcurrentHashMap<>();
    try {
      running = CompletableFuture.runAsync(() -> ask(queries, answers), background);
    } catch (RejectedExecutionException e) {
      LOG.debug("the client is closing, so rescued files may lack paths: {}", e.getMessage());
      return;
    }
    var _ = Waiting.endsWithin(running, WAIT_MAX);
    for (Query query : queries) {
      Answer answer = answers.get(query);
      if (answer instanceof Answer.Node node) {
        loss.ownedBy(node.attributes().inode(), node.attributes().uid());
      } else if (query instanceof Query.GetPath get && answer instanceof Answer.Bytes path) {
        loss.locate(get.inode(), names(path.bytes().toByteArray()));
      }
    }
  }

  private void ask(List<Query> queries, Map<Query, Answer> answers) {
    for (Query query : queries) {
      try {
        answers.put(query, servers.apply(query));
      } catch (FsException e) {
        LOG.debug("no response to {} for the rescue: {}", query, e.getMessage());
        if (e.errno() != Errno.ENOENT && e.errno() != Errno.ESTALE) {
          return;
        }
      }
    }
  }

  /** ISO 8859-1 maps each byte to one character and back. */
  private static List<FileName> names(byte[] path) {
    return Stream.of(new String(path, StandardCharsets.ISO_8859_1).split("/"))
        .filter(name -> !name.isEmpty())
        .map(name -> FileName.of(name.getBytes(StandardCharsets.ISO_8859_1)))
        .toList();
  }
}
