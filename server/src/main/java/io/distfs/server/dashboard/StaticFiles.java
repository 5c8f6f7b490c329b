package io.distfs.server.dashboard;

import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.error.Reasons;
import io.distfs.shared.http.Route;
import io.distfs.shared.http.WebResponse;
import java.io.IOException;
import java.io.InputStream;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * The page's files, from the class path. The list is fixed, so no request can name another
 * resource. Stateless.
 */
final class StaticFiles {

  private static final String UPLOT = "/META-INF/resources/webjars/uplot/1.6.30/dist/";
  private static final String SCRIPT = "text/javascript; charset=utf-8";
  private static final String STYLE = "text/css; charset=utf-8";

  private StaticFiles() {}

  static Map<String, Route> routes() {
    Map<String, Route> routes = new HashMap<>();
    routes.put("/", file("index.html", "text/html; charset=utf-8"));
    routes.put("/icon.svg", file("icon.svg", "image/svg+xml"));
    routes.put("/dashboard.css", file("dashboard.css", STYLE));
    routes.put("/uPlot.min.css", file(UPLOT + "uPlot.min.css", STYLE));
    routes.put("/uPlot.iife.min.js", file(UPLOT + "uPlot.iife.min.js", SCRIPT));
    for (String module : List.of("dashboard", "summary", "tables", "charts", "dom", "format")) {
      routes.put("/" + module + ".js", file(module + ".js", SCRIPT));
    }
    return routes;
  }

  private static Route file(String resource, String type) {
    return () -> {
      try (InputStream in =
          Objects.requireNonNull(StaticFiles.class.getResourceAsStream(resource), resource)) {
        return WebResponse.ok(type, in.readAllBytes());
      } catch (IOException e) {
        throw new FsException(Errno.EIO, "reading " + resource + ": " + Reasons.of(e), e);
      }
    };
  }
}
