package io.distfs.cli.view;

import io.distfs.shared.cluster.ServerInfo;
import io.distfs.shared.inspect.Holder;
import io.distfs.shared.inspect.LoadSample;
import io.distfs.shared.inspect.Printable;
import io.distfs.shared.inspect.SessionInfo;
import io.distfs.shared.inspect.Traffic;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.LongFunction;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** One screen of {@code distfs top}: some tables of rates. Not thread-safe. */
public final class TopView {
  private static final double NANOS_PER_MILLI = 1e6;

  private final Map<String, List<Map<String, @Nullable Object>>> json = new LinkedHashMap<>();
  private final List<TextTable> tables = new ArrayList<>();

  /** A server's rates; null if it did not respond. */
  public record ServerLoad(ServerInfo server, @Nullable Traffic perSecond) {}

  private TopView() {}

  public static TopView ofCluster(List<ServerLoad> servers, List<SessionInfo> sessions) {
    TopView view = new TopView();
    var serverRows =
        view.section("servers", "SERVER", "ADDRESS", "REQUESTS/S", "SENT/S", "RECEIVED/S");
    for (ServerLoad load : servers) {
      Map<String, @Nullable Object> row = new LinkedHashMap<>();
      row.put("id", load.server.id().value());
      row.put("address", load.server.address().toString());
      row.put("responds", load.perSecond != null);
      serverRows.add(row);
      view.addRates(
          row, load.perSecond, load.server.id().toString(), load.server.address().toString());
    }
    var mountRows = view.section("mounts", "SESSION", "MOUNT", "CALLS/S", "READ/S", "WRITTEN/S");
    Comparator<SessionInfo> busiestFirst =
        Comparator.comparingLong(session -> -session.perSecond().operations());
    for (SessionInfo session : sessions.stream().sorted(busiestFirst).toList()) {
      Holder holder = session.holder();
      mountRows.add(holder.json());
      view.addRates(
          mountRows.getLast(),
          session.report() == null ? null : session.perSecond(),
          Long.toString(holder.session().value()),
          Printable.of(holder.name()));
    }
    return view;
  }

  /** The function gives the printable path of an inode number. */
  public static TopView ofMount(LoadSample sample, Duration interval, LongFunction<String> paths) {
    TopView view = new TopView();
    var operations = view.callSection("operations", "OPERATION");
    for (LoadSample.Row row : sample.operations()) {
      operations.add(
          view.addCalls(row, interval, Printable.of(row.name()), Map.of("op", row.name())));
    }
    var processes = view.callSection("processes", "PROCESS");
    for (LoadSample.Row row : sample.processes()) {
      String command = Printable.of(row.name());
      String label = row.id() == 0 ? "(kernel and others)" : row.id() + " " + command;
      processes.add(
          view.addCalls(row, interval, label, Map.of("pid", row.id(), "command", command)));
    }
    var files = view.callSection("files", "FILE");
    for (LoadSample.Row row : sample.files()) {
      String path = row.id() == 0 ? "(others)" : paths.apply(row.id());
      files.add(view.addCalls(row, interval, path, Map.of("inode", row.id(), "path", path)));
    }
    return view;
  }

  private List<Map<String, @Nullable Object>> callSection(String key, String heading) {
    return section(key, heading, "MEAN TIME", "CALLS/S", "READ/S", "WRITTEN/S");
  }

  private List<Map<String, @Nullable Object>> section(String key, String... headings) {
    tables.add(new TextTable(headings));
    return json.computeIfAbsent(key, _ -> new ArrayList<>());
  }

  private Map<String, @Nullable Object> addCalls(
      LoadSample.Row calls, Duration interval, String label, Map<String, Object> identity) {
    double meanMillis = calls.nanos() / NANOS_PER_MILLI / calls.traffic().operations();
    Map<String, @Nullable Object> row = new LinkedHashMap<>(new TreeMap<>(identity));
    row.put("meanMillis", meanMillis);
    addRates(
        row,
        calls.traffic().perSecondSince(Traffic.NONE, interval.toNanos()),
        label,
        String.format(Locale.ROOT, "%.2f ms", meanMillis));
    return row;
  }

  private void addRates(
      Map<String, @Nullable Object> row, @Nullable Traffic rates, String first, String second) {
    if (rates == null) {
      tables.getLast().row(first, second, "-", "-", "-");
    } else {
      rates.putRates(row);
      tables
          .getLast()
          .row(
              first,
              second,
              Units.count(rates.operations()),
              Units.bytes(rates.readBytes()),
              Units.bytes(rates.writtenBytes()));
    }
  }

  public Object json() {
    return json;
  }

  public String text() {
    return tables.stream().map(TextTable::render).collect(Collectors.joining("\n"));
  }
}
