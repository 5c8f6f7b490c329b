package io.distfs.server.raft;

import com.alipay.sofa.jraft.core.NodeImpl;
import com.alipay.sofa.jraft.entity.EnumOutter.ErrorType;
import com.alipay.sofa.jraft.entity.LocalStorageOutter.StablePBMeta;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.error.RaftError;
import com.alipay.sofa.jraft.error.RaftException;
import com.alipay.sofa.jraft.option.RaftMetaStorageOptions;
import com.alipay.sofa.jraft.storage.RaftMetaStorage;
import io.distfs.shared.error.FsException;
import io.distfs.shared.error.Reasons;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The term and the vote, in JRaft's own format with a checksum. Guarded by the node's lock. */
final class VoteStore implements RaftMetaStorage {
  static final String FILE = "raft_meta";

  private final Path file;
  private @Nullable NodeImpl node;
  private long term;
  private PeerId votedFor = PeerId.emptyPeer();

  VoteStore(Path directory) {
    this.file = directory.resolve(FILE);
  }

  @Override
  public boolean init(RaftMetaStorageOptions options) {
    node = options.getNode();
    if (Files.notExists(file)) {
      return true;
    }
    StablePBMeta stored = MessageFile.read(file, StablePBMeta.parser());
    term = stored.getTerm();
    return votedFor.parse(stored.getVotedfor());
  }

  /** Every change is durable already. */
  @Override
  public void shutdown() {}

  @Override
  public long getTerm() {
    return term;
  }

  @Override
  public PeerId getVotedFor() {
    return votedFor;
  }

  @Override
  public boolean setTerm(long next) {
    return setTermAndVotedFor(next, votedFor);
  }

  @Override
  public boolean setVotedFor(PeerId candidate) {
    return setTermAndVotedFor(term, candidate);
  }

  @Override
  public boolean setTermAndVotedFor(long next, PeerId candidate) {
    term = next;
    votedFor = candidate;
    try {
      MessageFile.write(
          file, StablePBMeta.newBuilder().setTerm(term).setVotedfor(votedFor.toString()).build());
      return true;
    } catch (IOException | FsException e) {
      Objects.requireNonNull(node)
          .onError(
              new RaftException(
                  ErrorType.ERROR_TYPE_META,
                  RaftError.EIO,
                  "cannot write %s: %s",
                  file,
                  Reasons.of(e)));
      return false;
    }
  }
}
