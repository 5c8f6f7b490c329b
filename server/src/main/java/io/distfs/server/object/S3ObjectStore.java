package io.distfs.server.object;

import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.store.StoreAccess;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.awscore.exception.AwsErrorDetails;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.http.SdkHttpResponse;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.GetObjectResponse;
import software.amazon.awssdk.services.s3.model.ListObjectsV2Response;
import software.amazon.awssdk.services.s3.model.NoSuchKeyException;
import software.amazon.awssdk.services.s3.model.ObjectStorageClass;
import software.amazon.awssdk.services.s3.model.PutObjectRequest;
import software.amazon.awssdk.services.s3.model.PutObjectResponse;
import software.amazon.awssdk.services.s3.model.S3Exception;
import software.amazon.awssdk.services.s3.model.S3Object;
import software.amazon.awssdk.utils.Md5Utils;

/**
 * A bucket of an S3-compatible store. Thread-safe.
 *
 * <p>The SDK accepts any 2xx response, even a web page. Each is checked here, so that a wrong
 * endpoint cannot pass for a stored object or an empty bucket.
 */
public final class S3ObjectStore implements ObjectStore {
  private static final int PAGE_KEYS_MAX = 1000;
  private static final int SLOW_PAGE_KEYS_MAX = 100;
  private static final Duration SLOW_PAGE_WAIT = Duration.ofSeconds(60);
  private static final Set<ObjectStorageClass> ARCHIVES =
      Set.of(ObjectStorageClass.GLACIER, ObjectStorageClass.DEEP_ARCHIVE);
  private static final int DIRECTORIES_MAX = 100_000;
  private static final Pattern CONTENT_RANGE =
      Pattern.compile("bytes (\\d{1,18})-(\\d{1,18})/(\\d{1,18})");

  /** Providers charge a smaller object in a cheaper class as one of this size. */
  private static final int CLASSED_BYTES_MIN = 128 << 10;

  private final String bucket;
  private final String storageClass;
  private final S3Client client;
  private final S3Errors errors;
  private final Retries retries;

  /**
   * The token with which the last slow listing continues, so that its pages do not each time out
   * first.
   */
  private volatile @Nullable String slowToken;

  private volatile boolean keepsVersions;

  /**
   * Sends no request.
   *
   * @throws FsException EINVAL as {@link StoreAccess#validate} does
   */
  public S3ObjectStore(StoreAccess access) {
    access.validate();
    bucket = access.bucket();
    storageClass = access.options().storageClass();
    client = S3Clients.open(access);
    errors = new S3Errors(access);
    retries = new Retries(errors);
  }

  @Override
  public void put(String key, ByteBuffer bytes) {
    // A copy, because an abandoned attempt may outlive the caller's buffer.
    RequestBody body = RequestBody.fromRemainingByteBuffer(bytes.duplicate());
    retries.call("write " + key, () -> putOnce(key, body));
  }

  @Override
  public ByteBuffer get(String key, int offset, int length) {
    if (offset < 0 || length < 0) {
      throw new IllegalArgumentException("offset " + offset + ", length " + length);
    }
    return ByteBuffer.wrap(retries.call("read " + key, () -> getOnce(key, offset, length)));
  }

  @Override
  public Page list(String prefix, @Nullable String token) {
    return retries.call(
        "list " + prefix,
        () -> {
          ListObjectsV2Response page = listOnce(prefix, null, token);
          return new Page(
              page.contents().stream()
                  .map(object -> new Entry(object.key(), readableBytes(object)))
                  .toList(),
              next(page));
        });
  }

  @Override
  public List<String> directories(String prefix) {
    String action = "list " + prefix;
    long deadlineNanos = retries.deadlineNanos();
    List<String> found = new ArrayList<>();
    String next = null;
    do {
      String token = next;
      var page = retries.call(action, deadlineNanos, () -> listOnce(prefix, "/", token));
      page.commonPrefixes().forEach(common -> found.add(common.prefix()));
      if (found.size() > DIRECTORIES_MAX) {
        throw errors.error(
            Errno.EINVAL, action, "over " + DIRECTORIES_MAX + " directories; use another prefix");
      }
      next = next(page);
    } while (next != null);
    return found.stream().distinct().toList();
  }

  @Override
  public void delete(String key) {
    try {
      retries.call("delete " + key, () -> deleteOnce(key));
    } catch (FsException e) {
      if (e.errno() != Errno.ENOENT) {
        throw e;
      }
    }
  }

  @Override
  public boolean keepsVersions() {
    return keepsVersions;
  }

  @Override
  public void close() {
    client.close();
  }

  /**
   * A store that rejects a large PUT closes the connection, and its response is lost. So every
   * second attempt asks first, by "Expect". The others save that round trip, and work with stores
   * that lack the feature.
   */
  private String putOnce(String key, RequestBody body) throws IOException {
    // The one checksum that all stores know. Amazon S3 requires one under Object Lock.
    String md5 = Md5Utils.md5AsBase64(body.contentStreamProvider().newStream());
    var request = PutObjectRequest.builder().bucket(bucket).key(key).contentMD5(md5);
    if (!storageClass.isEmpty() && body.optionalContentLength().orElse(0L) >= CLASSED_BYTES_MIN) {
      request.storageClass(storageClass);
    }
    boolean asksFirst = Attempt.current().earlierErrors() % 2 == 1;
    if (asksFirst) {
      request.overrideConfiguration(extra -> extra.putHeader("Expect", "100-continue"));
    }
    try {
      PutObjectResponse response = client.putObject(request.build(), body);
      keepsVersions = response.versionId() != null && !response.versionId().equals("null");
      String tag = response.eTag();
      requireS3(tag != null);
      return Objects.requireNonNull(tag);
    } catch (S3Exception e) {
      if (asksFirst && e.statusCode() < 405 && S3Errors.code(e).isEmpty()) {
        // The JDK discards the body of that refusal. A listing throws with the error code.
        listOnce(key, null, null);
        // The store works, so it objects to uploads.
        throw e.toBuilder()
            .awsErrorDetails(AwsErrorDetails.builder().errorCode(S3Errors.UPLOAD_REFUSED).build())
            .build();
      }
      throw e;
    }
  }

  private static long readableBytes(S3Object object) {
    return object.storageClass() != null && ARCHIVES.contains(object.storageClass())
        ? 0
        : object.size();
  }

  private byte[] getOnce(String key, int offset, int length) throws IOException {
    long end = (long) offset + Math.max(length, 1); // HTTP has no empty range
    String range = "bytes=" + offset + "-" + (end - 1);
    try (var body = client.getObject(get -> get.bucket(bucket).key(key).range(range))) {
      GetObjectResponse response = body.response();
      long objectBytes;
      if (response.contentRange() == null) { // the store ignores Range
        requireS3(
            response.sdkHttpResponse().statusCode() == 200
                && response.eTag() != null
                && response.contentLength() != null);
        objectBytes = response.contentLength();
        body.skipNBytes(Math.min(offset, objectBytes));
      } else {
        Matcher sent = CONTENT_RANGE.matcher(response.contentRange());
        requireS3(sent.matches() && Long.parseLong(sent.group(1)) == offset);
        objectBytes = Long.parseLong(sent.group(3));
      }
      int wanted = Math.clamp(objectBytes - offset, 0, length);
      byte[] bytes = body.readNBytes(wanted);
      if (bytes.length < wanted) {
        throw new EOFException("want " + wanted + " bytes, have " + bytes.length);
      }
      return bytes;
    } catch (S3Exception e) {
      if (e.statusCode() == 416) { // the object ends before the offset
        return new byte[0];
      }
      throw e;
    }
  }

  /**
   * Some stores list a large prefix slowly. One that responds to a read gets smaller pages and more
   * time.
   */
  private ListObjectsV2Response listOnce(
      String prefix, @Nullable String delimiter, @Nullable String token) throws IOException {
    Attempt attempt = Attempt.current();
    boolean isSlow = attempt.followsStall() || (token != null && token.equals(slowToken));
    if (isSlow) {
      requireResponse(prefix + "ping");
      attempt.allowStall(SLOW_PAGE_WAIT);
    }
    ListObjectsV2Response page =
        client.listObjectsV2(
            list ->
                list.bucket(bucket)
                    .prefix(prefix)
                    .delimiter(delimiter)
                    .continuationToken(token)
                    .maxKeys(isSlow ? SLOW_PAGE_KEYS_MAX : PAGE_KEYS_MAX));
    requireS3(page.isTruncated() != null);
    String next = next(page);
    requireS3(!page.isTruncated() || (next != null && !next.isEmpty() && !next.equals(token)));
    if (isSlow) {
      slowToken = next;
    }
    return page;
  }

  private void requireResponse(String key) throws IOException {
    try {
      byte[] _ = getOnce(key, 0, 1);
    } catch (NoSuchKeyException _) {
      // That is a response.
    }
  }

  private SdkHttpResponse deleteOnce(String key) {
    SdkHttpResponse response =
        client.deleteObject(delete -> delete.bucket(bucket).key(key)).sdkHttpResponse();
    requireS3(
        response.statusCode() == 204
            || response.firstMatchingHeader("x-amz-request-id").isPresent());
    return response;
  }

  private static @Nullable String next(ListObjectsV2Response page) {
    return page.isTruncated() ? page.nextContinuationToken() : null;
  }

  private static void requireS3(boolean holds) {
    if (!holds) {
      throw new FsException(Errno.EHOSTDOWN, "the response is not valid S3");
    }
  }
}
