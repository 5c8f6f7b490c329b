package io.distfs.cli.view;

import io.distfs.shared.fs.Timestamp;
import io.distfs.shared.inspect.ScopeText;
import io.distfs.shared.key.Token;
import io.distfs.shared.message.AdminAnswer;
import io.distfs.shared.message.IssuedToken;
import io.distfs.shared.message.ScopeInfo;
import java.time.ZoneId;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The tokens there are. Immutable.
 *
 * @param scopes of the tokens that have one, by number
 * @param zone in which people read times
 */
public record TokenView(AdminAnswer.Tokens answer, Map<Integer, ScopeInfo> scopes, ZoneId zone) {
  public TokenView {
    scopes = Map.copyOf(scopes);
  }

  /** For people. */
  public String text() {
    if (answer.tokens().isEmpty()) {
      return "There are no tokens; 'distfs token mount' creates one.\n";
    }
    TextTable table = new TextTable("TOKEN", "FOR", "ENDS", "USES LEFT", "SCOPE");
    for (IssuedToken token : answer.tokens()) {
      table.row(
          String.valueOf(token.number()),
          token.role().word(),
          end(token),
          usesLeft(token),
          ScopeText.cell(scopes.get(token.number())));
    }
    return table.render();
  }

  private String end(IssuedToken token) {
    Timestamp end = token.end();
    return token.hasEnded(answer.now()) ? "ended" : Units.time(end.seconds(), zone);
  }

  private static String usesLeft(IssuedToken token) {
    return token.usesLeft() == IssuedToken.ANY_NUMBER
        ? "any number"
        : Units.count(token.usesLeft());
  }

  /** For programs. */
  public List<Map<String, @Nullable Object>> json() {
    return answer.tokens().stream().map(this::json).toList();
  }

  private Map<String, @Nullable Object> json(IssuedToken token) {
    Map<String, @Nullable Object> json = new LinkedHashMap<>();
    json.put("number", token.number());
    json.put("role", token.role().shown().word());
    json.put("readOnly", token.role() == Token.Role.READ_ONLY_MOUNT);
    json.put("endSeconds", token.end().seconds());
    json.put("ended", token.hasEnded(answer.now()));
    json.put("usesLeft", token.usesLeft() == IssuedToken.ANY_NUMBER ? null : token.usesLeft());
    json.put("scope", ScopeText.json(scopes.get(token.number())));
    return json;
  }
}
