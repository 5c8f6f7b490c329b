package io.distfs.server.object;

import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.store.StoreAccess;
import java.io.IOException;
import java.net.ConnectException;
import java.net.NoRouteToHostException;
import java.net.UnknownHostException;
import java.util.concurrent.TimeoutException;
import java.util.regex.Pattern;
import javax.net.ssl.SSLException;
import software.amazon.awssdk.services.s3.model.S3Exception;

/**
 * Translates failed requests, by "Error responses" of the S3 API reference. Thread-safe.
 *
 * <p>A response can echo the access key, so neither its text nor the SDK's exception is passed on.
 */
final class S3Errors {
  /** Stands for the code of a refused upload whose response had no body. */
  static final String UPLOAD_REFUSED = "UploadRefused";

  private static final Pattern CODE = Pattern.compile("[\\p{Alnum}.]{1,64}");
  private static final int INSUFFICIENT_STORAGE = 507;
  private static final int CAUSES_MAX = 10;
  private static final String NOT_S3 =
      "the response is not valid S3; check the endpoint and its port";
  private static final String DENIED =
      "access is denied; check the credentials and their permissions, the region and the clock";

  private final StoreAccess access;

  S3Errors(StoreAccess access) {
    this.access = access;
  }

  /** The S3 error code; empty if the response had none. */
  static String code(S3Exception error) {
    String code = error.awsErrorDetails() == null ? null : error.awsErrorDetails().errorCode();
    return code != null && CODE.matcher(code).matches() ? code : "";
  }

  FsException of(String action, Throwable failure) {
    return switch (failure) {
      case S3Exception response -> ofResponse(action, response);
      case InterruptedException _ -> error(Errno.EINTR, action, "interrupted");
      case TimeoutException _ ->
          error(Errno.EHOSTDOWN, action, "timed out; check the store and the network");
      default -> error(Errno.EHOSTDOWN, action, transportProblem(failure) + proxyHint());
    };
  }

  private String proxyHint() {
    String proxy = access.options().proxy();
    return proxy.isEmpty() ? "" : ", and the proxy " + proxy;
  }

  FsException error(Errno errno, String action, String problem) {
    return new FsException(
        errno,
        "cannot %s in bucket %s at %s: %s"
            .formatted(action, access.bucket(), access.endpoint(), problem));
  }

  private FsException ofResponse(String action, S3Exception response) {
    int status = response.statusCode();
    String code = code(response);
    boolean echoes =
        code.contains(access.credentials().accessKey())
            || code.contains(access.credentials().secretKey());
    String seen =
        " (HTTP "
            + status
            + (code.isEmpty() || echoes || code.equals(UPLOAD_REFUSED) ? "" : " " + code)
            + ")";
    if (status == INSUFFICIENT_STORAGE || code.endsWith("QuotaExceeded")) {
      return error(
          Errno.EACCES, action, "the store is full; free space there, or raise its quota" + seen);
    }
    if (response.isThrottlingException() || isTransient(status, code)) {
      return error(Errno.EHOSTDOWN, action, "the store is unavailable; try again later" + seen);
    }
    if (status == 404 && code.equals("NoSuchKey")) {
      return error(Errno.ENOENT, action, "the object does not exist");
    }
    if (code.equals("InvalidObjectState")) {
      return error(Errno.EIO, action, "the object is archived; restore it in the store" + seen);
    }
    boolean denied = status == 401 || status == 403;
    if (code.isEmpty() && !denied) {
      return error(Errno.EHOSTDOWN, action, NOT_S3 + seen);
    }
    return error(Errno.EACCES, action, rejection(code, denied) + seen);
  }

  private static boolean isTransient(int status, String code) {
    return switch (code) {
      case "RequestTimeout",
          "IncompleteBody",
          "OperationAborted",
          "PriorRequestNotComplete",
          "KMS.ThrottlingException",
          "InternalError",
          "BadDigest",
          "XAmzContentSHA256Mismatch" ->
          true;
      default -> status >= 500 || status == 429 || status == 408;
    };
  }

  private static String rejection(String code, boolean denied) {
    return switch (code) {
      case "NoSuchBucket" -> "the bucket does not exist; create it, or correct its name";
      case "InvalidAccessKeyId", "SignatureDoesNotMatch" ->
          "the credentials are rejected; check both keys";
      case "ExpiredToken", "InvalidToken", "TokenRefreshRequired" ->
          "the temporary credentials have expired or are invalid; give new ones with 'distfs stores update'";
      case "InvalidStorageClass" -> "the store has no such storage class; correct --storage-class";
      case "RequestTimeTooSkewed" -> "the clocks of server and store differ; synchronize them";
      case "AuthorizationHeaderMalformed",
          "PermanentRedirect",
          "TemporaryRedirect",
          "IllegalLocationConstraintException",
          "InvalidRegion" ->
          "the region does not match; use the bucket's region and its endpoint";
      case UPLOAD_REFUSED ->
          "uploads are refused; check the store's free space, its KMS key, and the permissions of the credentials";
      case String kms when kms.startsWith("KMS.") ->
          "the store cannot use its KMS key; check that the key is enabled, and its policy";
      default -> denied ? DENIED : "the request is rejected; check the store's log and the clock";
    };
  }

  private static String transportProblem(Throwable failure) {
    String problem = NOT_S3;
    Throwable cause = failure;
    for (int depth = 0; cause != null && depth < CAUSES_MAX; depth++, cause = cause.getCause()) {
      switch (cause) {
        case UnknownHostException _ -> {
          return "the host name does not resolve; check the endpoint and DNS";
        }
        case ConnectException _, NoRouteToHostException _ -> {
          return "the store is unreachable; check the endpoint and that the store is running";
        }
        case SSLException _ -> {
          return "TLS failed; check the scheme, the certificate's name and dates, and that its authority is in the CA file or else in the system's ca-certificates";
        }
        case IOException _ ->
            problem = "the transfer was cut short; check the endpoint, the store and the network";
        default -> {}
      }
    }
    return problem;
  }
}
