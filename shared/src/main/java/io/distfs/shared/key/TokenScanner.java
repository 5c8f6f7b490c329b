package io.distfs.shared.key;

import static java.util.stream.Collectors.joining;

import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.input.TypedText;
import java.util.BitSet;
import java.util.HashSet;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Finds the token in pasted or saved text: a mail, a shell variable, the output of a command. A
 * token encodes its length and a checksum, so the text around it needs no grammar.
 *
 * <p>No error message contains any part of the text. Confined to one thread.
 */
final class TokenScanner {
  /** The version byte encodes as "A", which tells a token from "distfs-server --config". */
  private static final Pattern CANDIDATE =
      Pattern.compile("(?i:distfs-(mount|server)-)(?=(A[\\w-]{0,1400}))");

  /** What quoted mail, Markdown and shell continuation lines put into a wrapped word. */
  private static final String WRAPPING = ">|`\\";

  private final Set<Token> found = new HashSet<>();
  private FsException failure =
      refused("there is no token: one begins with 'distfs-mount-A' or 'distfs-server-A'");

  private TokenScanner() {}

  /**
   * The one token in a text. A token in a comment line counts only if the other lines have none.
   *
   * @throws FsException EINVAL if there is none, a damaged one, or several different ones
   */
  static Token find(String text) {
    TokenScanner scanner = new TokenScanner();
    String uncommented =
        text.lines().filter(line -> !TypedText.word(line).startsWith("#")).collect(joining("\n"));
    if (!scanner.scan(uncommented)) {
      scanner.scan(text);
    }
    return switch (scanner.found.size()) {
      case 0 -> throw scanner.failure;
      case 1 -> scanner.found.iterator().next();
      default -> throw refused("there are " + scanner.found.size() + " tokens: give only one");
    };
  }

  /** Returns whether the text has a candidate, valid or not. */
  private boolean scan(String text) {
    StringBuilder unwrapped = new StringBuilder();
    BitSet wordEnds = new BitSet();
    for (int i = 0; i < text.length(); i++) {
      char letter = text.charAt(i);
      if (TypedText.isBlank(letter) || TypedText.isQuote(letter) || WRAPPING.indexOf(letter) >= 0) {
        wordEnds.set(unwrapped.length());
      } else {
        unwrapped.append(letter);
      }
    }
    boolean hasCandidate = false;
    for (Matcher candidate = CANDIDATE.matcher(unwrapped); candidate.find(); ) {
      hasCandidate = true;
      consider(candidate, wordEnds);
    }
    return hasCandidate;
  }

  private void consider(Matcher candidate, BitSet wordEnds) {
    Token.Role role = Token.Role.valueOf(candidate.group(1).toUpperCase(Locale.ROOT));
    Token token;
    try {
      token = TokenText.decode(role, candidate.group(2));
    } catch (FsException e) {
      failure = e;
      return;
    }
    int end = candidate.start() + token.text().length();
    if (end != candidate.end(2) && !wordEnds.get(end)) {
      throw refused("this token has extra characters at its end: copy it again");
    }
    found.add(token);
  }

  private static FsException refused(String reason) {
    return new FsException(Errno.EINVAL, reason);
  }
}
