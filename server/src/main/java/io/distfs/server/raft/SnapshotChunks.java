package io.distfs.server.raft;

import com.alipay.sofa.jraft.error.RetryAgainException;
import com.alipay.sofa.jraft.rpc.RpcRequests.GetFileRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.GetFileResponse;
import com.alipay.sofa.jraft.storage.FileService;
import com.alipay.sofa.jraft.storage.io.FileReader;
import com.alipay.sofa.jraft.util.ByteBufferCollector;
import com.google.protobuf.ByteString;
import java.io.IOException;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads chunks of the snapshots that JRaft offers. Its own service grows the buffer by 1 KiB per
 * system call, and so copies 8 MiB for a chunk of 128 KiB. Thread-safe.
 */
final class SnapshotChunks {
  private static final int CHUNK_BYTES_MAX = 1 << 20;
  private static final Map<?, ?> READERS =
      JRaftFields.get(FileService.getInstance(), "fileReaderMap", Map.class);
  private static final Logger LOG = LoggerFactory.getLogger(SnapshotChunks.class);

  private SnapshotChunks() {}

  /** Null if it fails: JRaft's service then gives the error that all versions expect. */
  static @Nullable GetFileResponse read(GetFileRequest request) {
    if (request.getCount() < 1
        || request.getOffset() < 0
        || !(READERS.get(request.getReaderId()) instanceof FileReader reader)) {
      return null;
    }
    int count = (int) Math.min(request.getCount(), CHUNK_BYTES_MAX);
    ByteBufferCollector data = ByteBufferCollector.allocate(count);
    try {
      int read = reader.readFile(data, request.getFilename(), request.getOffset(), count);
      return GetFileResponse.newBuilder()
          .setReadSize(read)
          .setEof(read == FileReader.EOF)
          .setData(ByteString.copyFrom(data.getBuffer().flip()))
          .build();
    } catch (IOException | RetryAgainException e) {
      LOG.debug("cannot read {} of {}", request.getFilename(), reader.getPath(), e);
      return null;
    }
  }
}
