package io.distfs.cli.command;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.PrintWriter;
import java.io.StringWriter;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class QuotaCommandTest {
  @ParameterizedTest
  @CsvSource({
    "quota=1GiB, either --user or --group",
    "--user 1 --group 1 quota=1GiB, either --user or --group",
    "--user no-such-user quota=1GiB, no user",
    "--group 4294967296 quota=1GiB, no group",
    "--user root trash=7d, only quota and quota-files",
    "--user root quota=0, invalid value",
    "--odd\033[31mname quota=1GiB, --odd\\x1b[31mname"
  })
  void badArgumentsAreRefusedBeforeAnyServerIsContacted(String arguments, String message) {
    StringWriter errors = new StringWriter();
    int status =
        DistfsMain.commandLine()
            .setErr(new PrintWriter(errors))
            .execute(("quota set /nowhere " + arguments).split(" ", -1));
    assertThat(status).isEqualTo(ExitCodes.USAGE);
    assertThat(errors.toString()).contains(message);
  }

  @Test
  void anErrorShowsAPathEscaped() {
    StringWriter errors = new StringWriter();
    int status =
        DistfsMain.commandLine()
            .setErr(new PrintWriter(errors))
            .execute("du", "/no\033[31m\nwhere");

    assertThat(status).isEqualTo(ExitCodes.FAILED);
    assertThat(errors.toString().lines())
        .singleElement()
        .asString()
        .contains("/no\\x1b[31m\\x0awhere");
  }
}
