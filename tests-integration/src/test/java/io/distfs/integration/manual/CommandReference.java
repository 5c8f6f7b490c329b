package io.distfs.integration.manual;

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

  private CommandReference() {}

  static String render(CommandSpec program) {
    List<String> common = commonOptions(program);
    StringBuilder page = new StringBuilder(section("##", program, List.of()));
    page.append(Markdown.table(List.of("option of every subcommand", "meaning"), common));
    subcommands(program).forEach(command -> page.append(section("###", command, common)));
    return page.toString();
  }

  private static String section(String level, CommandSpec command, List<String> omitted) {
    List<String> statuses =
        command.usageMessage().exitCodeList().entrySet().stream()
            .map(status -> Markdown.row(status.getKey(), Markdown.prose(status.getValue())))
            .toList();
    return "%s %s\n\n%s\n\n"
            .formatted(
                level,
                command.qualifiedName(),
                Markdown.prose(String.join("\n", command.usageMessage().description())))
        + Markdown.table(
            List.of("argument", "meaning"),
            arguments(command).stream().filter(row -> !omitted.contains(row)).toList())
        + Markdown.table(List.of("exit status", "meaning"), statuses);
  }

  private static List<String> commonOptions(CommandSpec program) {
    // A command without arguments only groups its subcommands.
    List<List<String>> all =
        subcommands(program)
            .map(CommandReference::arguments)
            .filter(rows -> !rows.isEmpty())
            .toList();
    return all.stream()
        .flatMap(List::stream)
        .distinct()
        .filter(row -> all.stream().allMatch(rows -> rows.contains(row)))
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
