package io.distfs.integration.harness;

import static io.distfs.integration.harness.Json.JSON;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/**
 * One tab of headless Chromium, driven by the DevTools protocol over a pipe. It reaches only
 * 127.0.0.1. Confined to one thread.
 */
public final class Browser implements AutoCloseable {

  // Chromium's sandbox does not run as root. The protocol uses descriptors 3 and 4.
  private static final String LAUNCH =
      """
      exec timeout 20m chromium --headless --no-sandbox --disable-gpu --disable-dev-shm-usage \\
        --disable-background-networking --disable-component-update --no-first-run --no-proxy-server \\
        --host-resolver-rules='MAP * ~NOTFOUND, EXCLUDE 127.0.0.1' --hide-scrollbars \\
        --user-data-dir="$0/profile" --remote-debugging-pipe about:blank \\
        3<&0 4>&1 </dev/null >"$0/chromium.log" 2>&1
      """;

  private final Process process;
  private final Path directory;
  private final List<String> errors = new ArrayList<>();
  private @Nullable String session;
  private int lastId;

  /** Starts the browser with its files in this directory. */
  public Browser(Path directory) throws IOException {
    OptionalTool.BROWSER.require(
        Shell.run(Shell.LIMIT, List.of("sh", "-c", "command -v chromium")).status() == 0);
    this.directory = directory;
    process = new ProcessBuilder("sh", "-c", LAUNCH, directory.toString()).start();
    String tab =
        call("Target.createTarget", Map.of("url", "about:blank")).path("targetId").asString();
    session =
        call("Target.attachToTarget", Map.of("targetId", tab, "flatten", true))
            .path("sessionId")
            .asString();
    call("Runtime.enable", Map.of());
    call("Log.enable", Map.of());
  }

  public void open(String url) throws IOException {
    call("Page.navigate", Map.of("url", url));
  }

  public void resize(int width, int height) throws IOException {
    call(
        "Emulation.setDeviceMetricsOverride",
        Map.of("width", width, "height", height, "deviceScaleFactor", 1, "mobile", false));
  }

  /** The value of a JavaScript expression, as text. */
  public String evaluate(String expression) throws IOException {
    return call("Runtime.evaluate", Map.of("expression", expression))
        .at("/result/value")
        .asString();
  }

  /** Presses and releases a key, given by its DOM name and key code. */
  public void press(String key, int code) throws IOException {
    for (String type : List.of("rawKeyDown", "keyUp")) {
      call(
          "Input.dispatchKeyEvent",
          Map.of("type", type, "key", key, "windowsVirtualKeyCode", code));
    }
  }

  public void screenshot(Path png) throws IOException {
    Files.createDirectories(png.getParent());
    Files.write(png, call("Page.captureScreenshot", Map.of()).path("data").binaryValue());
  }

  /** Uncaught exceptions, failed requests and policy violations so far. */
  public List<String> errors() {
    return List.copyOf(errors);
  }

  private JsonNode call(String method, Map<String, Object> parameters) throws IOException {
    Map<String, Object> request =
        new HashMap<>(Map.of("id", ++lastId, "method", method, "params", parameters));
    if (session != null) {
      request.put("sessionId", session);
    }
    process.getOutputStream().write(JSON.writeValueAsBytes(request));
    process.getOutputStream().write(0);
    process.getOutputStream().flush();
    JsonNode message = receive();
    for (; message.path("id").asInt() != lastId; message = receive()) {
      if (message.path("method").asString().equals("Runtime.exceptionThrown")
          || message.at("/params/entry/level").asString().equals("error")) {
        errors.add(message.toString());
      }
    }
    if (message.has("error")) {
      throw new AssertionError(method + ": " + message);
    }
    return message.path("result");
  }

  private JsonNode receive() throws IOException {
    ByteArrayOutputStream message = new ByteArrayOutputStream();
    for (int next = process.getInputStream().read();
        next != 0;
        next = process.getInputStream().read()) {
      if (next < 0) {
        throw new IOException(
            "Chromium exited: " + Files.readString(directory.resolve("chromium.log")));
      }
      message.write(next);
    }
    return JSON.readTree(message.toByteArray());
  }

  @Override
  public void close() {
    process.descendants().forEach(ProcessHandle::destroyForcibly);
    process.onExit().join();
  }
}
