package io.distfs.mount.state;

import io.distfs.client.machine.MachineSnapshot;
import io.distfs.shared.sizing.JavaOptions;
import io.distfs.shared.wire.WireReader;
import io.distfs.shared.wire.WireWriter;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * What a daemon runs with, and what its successor uses after a crash in place of files that may
 * have changed. The first two components are lines of text, which the launcher of 0.4.0 reads after
 * a rollback. Immutable.
 *
 * @param sizes the settings from which the JVM's limits derive, as for {@code -o}
 * @param javaOptions DISTFS_JAVA_OPTS
 * @param options the arguments of {@code -o}
 * @param values the keys that mount.yaml or the command line gave
 */
public record RecordedSettings(
    String sizes,
    String javaOptions,
    List<String> options,
    Map<String, String> values,
    MachineSnapshot machine) {
  private static final int COUNT_MAX = 0xFFFF;

  public RecordedSettings {
    javaOptions = new JavaOptions(javaOptions).text();
    options = List.copyOf(options);
    values = Map.copyOf(values);
  }

  void write(WireWriter out) {
    out.raw(StandardCharsets.UTF_8.encode(sizes + "\n" + javaOptions + "\n"));
    out.count16("options", options.size(), COUNT_MAX);
    options.forEach(option -> out.text("option", option));
    out.count16("values", values.size(), COUNT_MAX);
    new TreeMap<>(values)
        .forEach(
            (name, value) -> {
              out.text("name", name);
              out.text(name, value);
            });
    machine.write(out);
  }

  static RecordedSettings read(WireReader in) {
    String sizes = readLine(in);
    String javaOptions = readLine(in);
    List<String> options = Stream.generate(() -> in.text("option")).limit(in.u16()).toList();
    Map<String, String> values = new HashMap<>();
    for (int left = in.u16(); left > 0; left--) {
      values.put(in.text("name"), in.text("value"));
    }
    return new RecordedSettings(sizes, javaOptions, options, values, MachineSnapshot.read(in));
  }

  private static String readLine(WireReader in) {
    ByteArrayOutputStream line = new ByteArrayOutputStream();
    for (int next = in.u8(); next != '\n'; next = in.u8()) {
      line.write(next);
    }
    return line.toString(StandardCharsets.UTF_8);
  }
}
