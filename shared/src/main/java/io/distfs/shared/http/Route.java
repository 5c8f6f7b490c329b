package io.distfs.shared.http;

/**
 * Serves GET and HEAD of one path. Only privileged readers reach it, unless {@link WebConnection}
 * says otherwise. Called on a virtual thread, so it may block.
 */
@FunctionalInterface
public interface Route {
  /** The response; an FsException becomes status 503 with its text. */
  WebResponse get();
}
