package io.distfs.csi.rpc;

import com.google.errorprone.annotations.FormatMethod;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.StreamObserver;
import java.util.concurrent.Semaphore;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs gRPC calls, and turns their failures into the specification's error codes. Thread-safe. */
public final class Calls {
  private static final Logger LOG = LoggerFactory.getLogger(Calls.class);
  private static final int RUNNING_MAX = 256;

  private final Semaphore running = new Semaphore(RUNNING_MAX);

  /** The work goes on after the caller's deadline, so that a later repeat finds it done. */
  public <T> void respond(StreamObserver<T> caller, Supplier<T> work) {
    if (!running.tryAcquire()) {
      caller.onError(error(Status.UNAVAILABLE, "%d calls are in flight; try again", RUNNING_MAX));
      return;
    }
    T response;
    try {
      response = work.get();
    } catch (RuntimeException e) {
      caller.onError(logged(e));
      return;
    } finally {
      running.release();
    }
    caller.onNext(response);
    caller.onCompleted();
  }

  /** A refusal with its cause. */
  @FormatMethod
  public static StatusRuntimeException error(Status code, String format, Object... values) {
    return code.withDescription(format.formatted(values)).asRuntimeException();
  }

  /** The value of a required field; INVALID_ARGUMENT if it is empty. */
  public static String required(String field, String value) {
    if (value.isEmpty()) {
      throw error(Status.INVALID_ARGUMENT, "%s is required", field);
    }
    return value;
  }

  /** Whether a failure may pass by itself. */
  public static boolean isOutage(FsException failure) {
    return code(failure.errno()).getCode() == Status.Code.UNAVAILABLE;
  }

  private static StatusRuntimeException logged(RuntimeException failure) {
    StatusRuntimeException status =
        switch (failure) {
          case StatusRuntimeException refusal -> refusal;
          case FsException known -> error(code(known.errno()), "%s", known.detail());
          default -> {
            LOG.error("a call failed unexpectedly", failure);
            yield error(Status.INTERNAL, "%s", failure);
          }
        };
    LOG.warn("a call ends with {}", status.getMessage());
    return status;
  }

  private static Status code(Errno errno) {
    return switch (errno) {
      case EINVAL, ENAMETOOLONG -> Status.INVALID_ARGUMENT;
      case EACCES, EPERM, EROFS -> Status.PERMISSION_DENIED;
      case ENOSPC, EDQUOT, EMLINK, E2BIG -> Status.RESOURCE_EXHAUSTED;
      case EOPNOTSUPP, EBADMSG, ENOSYS, ENOTDIR, ENOTEMPTY -> Status.FAILED_PRECONDITION;
      // The tree has changed between two steps of the call.
      case ENOENT, EEXIST, ESTALE -> Status.ABORTED;
      // The outcome is unknown. With a final code, the provisioner might forget a volume that
      // exists.
      default -> Status.UNAVAILABLE;
    };
  }
}
