package io.distfs.integration.manual;

import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/** Renders the model behind a program's {@code --help} as Markdown. Stateless. */
final class CommandReference {

  private static final Set<String> PICOCLI_COMMANDS = Set.of("help", "generate-completion");

  private static final int COMMON_USES_MIN = 4;

  private CommandReference() {}

  static String render(CommandSpec program) {
    List<String> common = commonOptions(program);
    StringBuilder page = new StringBuilder(section("##", program, List.of()));
    page.append(Markdown.table(List.of("common option", "meaning"), common));
    subcommands(program).forEach(command -> page.append(section("###", command, common)));
    return page.toString();
  }

  private static String section(String level, CommandSpec command, List<String> omitted) {
    List<String> statuses =
        command.usageMessage().exitCodeList().entrySet().stream()
            .map(status -> Markdown.row(status.getKey(), Markdown.prose(status.getValue())))
            .toList();
    List<String> named =
        arguments(command).stream()
            .filter(omitted::contains)
            .map(row -> row.replaceFirst("(?s)\\| `([\\w-]+).*", "`$1`"))
            .toList();
    return "%s %s\n\n%s%s\n\n"
            .formatted(
                level,
                command.qualifiedName(),
                Markdown.prose(String.join("\n", command.usageMessage().description())),
                named.isEmpty() ? "" : "\nTakes " + String.join(", ", named) + ".")
        + Markdown.table(
            List.of("argument", "meaning"),
            arguments(command).stream().filter(row -> !omitted.contains(row)).toList())
        + Markdown.table(List.of("exit status", "meaning"), statuses);
  }

  // Described once; each command then only names them.
  private static List<String> commonOptions(CommandSpec program) {
    List<String> all =
        subcommands(program).flatMap(command -> arguments(command).stream()).toList();
    return all.stream()
        .distinct()
        .filter(row -> row.startsWith("| `-") && Collections.frequency(all, row) >= COMMON_USES_MIN)
        .toList();
  }

  private static Stream<CommandSpec> subcommands(CommandSpec parent) {
    return parent.subcommands().values().stream()
        .map(CommandLine::getCommandSpec)
        .distinct()
        .filter(command -> !PICOCLI_COMMANDS.contains(command.name()))
        .filter(command -> !command.usageMessage().hidden())
        .flatMap(command -> Stream.concat(Stream.of(command), subcommands(command)));
  }

  private static List<String> arguments(CommandSpec command) {
    return Stream.<ArgSpec>concat(
            command.positionalParameters().stream(),
            command.options().stream()
                .filter(option -> !option.usageHelp() && !option.versionHelp()))
        .filter(argument -> !argument.hidden())
        .map(CommandReference::row)
        .toList();
  }

  private static String row(ArgSpec argument) {
    String syntax = argument.paramLabel();
    String meaning = Markdown.prose(String.join(" ", argument.description()));
    if (argument instanceof OptionSpec option) {
      syntax = String.join(", ", option.names()) + (option.arity().max() == 0 ? "" : " " + syntax);
      meaning += option.required() ? " Required." : "";
    }
    return Markdown.row("`" + syntax + "`", meaning);
  }
}
