package io.distfs.shared.cluster;

import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.input.TypedText;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Reads addresses as people type them: with blanks or quotes around, as a URL, without a port, IPv6
 * with and without brackets. Names are only looked at, not resolved. Stateless.
 */
final class TypedAddress {
  private static final Pattern SCHEME = Pattern.compile("[A-Za-z][A-Za-z0-9+.-]*://(.*?)/*");
  private static final Pattern BRACKETED = Pattern.compile("\\[(.*)](?::(\\d{1,5}))?");
  private static final Pattern NAMED = Pattern.compile("([^:]+)(?::(\\d{1,5}))?");
  private static final Pattern HOST_NAME =
      Pattern.compile("(?=.{1,253}$)\\w([\\w-]{0,62})(\\.\\w[\\w-]{0,62})*\\.?");
  private static final Pattern NUMERIC = Pattern.compile("[\\d.]*\\.\\d+");

  /** Four digits at the end of an IPv6 address are rather a port that follows it. */
  private static final Pattern LIKE_A_PORT = Pattern.compile("[1-9]\\d{3}");

  private static final String LOOPBACK = "::1";

  private TypedAddress() {}

  /**
   * One address.
   *
   * @throws FsException EINVAL, naming the text and what is wanted
   */
  static HostPort one(String typed) {
    String text = TypedText.word(typed);
    if (!text.isEmpty() && text.chars().allMatch(Character::isDigit)) {
      throw new FsException(
          Errno.EINVAL, "not an address: '" + text + "', want host:port, as 127.0.0.1:" + text);
    }
    Matcher url = SCHEME.matcher(text);
    String place = url.matches() ? url.group(1) : text;
    Matcher bracketed = BRACKETED.matcher(place);
    if (bracketed.matches()) {
      return of(text, bracketed.group(1), bracketed.group(2));
    }
    Matcher named = NAMED.matcher(place);
    return named.matches() ? of(text, named.group(1), named.group(2)) : withoutBrackets(place);
  }

  /**
   * Several, with commas, semicolons, blanks or line ends between them.
   *
   * @throws FsException EINVAL, naming the one that is none
   */
  static List<HostPort> list(String typed) {
    List<HostPort> addresses = new ArrayList<>();
    StringBuilder word = new StringBuilder();
    for (char letter : (typed + ",").toCharArray()) {
      if (letter != ',' && letter != ';' && !TypedText.isBlank(letter)) {
        word.append(letter);
      } else if (!TypedText.word(word.toString()).isEmpty()) {
        addresses.add(one(word.toString()));
        word.setLength(0);
      }
    }
    if (addresses.isEmpty()) {
      throw new FsException(Errno.EINVAL, "no address in '" + typed + "', want host:port,…");
    }
    return List.copyOf(addresses);
  }

  /** {@code ::1} is an address; {@code ::1:7401} is another, and hardly ever meant. */
  private static HostPort withoutBrackets(String text) {
    int colon = text.lastIndexOf(':');
    String before = text.substring(0, Math.max(colon, 0));
    String last = text.substring(colon + 1);
    boolean isWhole = isIpv6(text);
    boolean isBeforePort = isIpv6(before) && last.matches("\\d{1,5}");
    if (isWhole
        && isBeforePort
        && !before.equals(LOOPBACK)
        && LIKE_A_PORT.matcher(last).matches()) {
      throw new FsException(
          Errno.EINVAL,
          String.format("'%s' is ambiguous, want [%s]:%s or [%1$s]", text, before, last));
    }
    if (isBeforePort && (!isWhole || before.equals(LOOPBACK))) {
      return of(text, before, last);
    }
    return of(text, text, null);
  }

  private static HostPort of(String text, String host, @Nullable String port) {
    int number = port == null ? HostPort.DEFAULT_PORT : Integer.parseInt(port);
    if (!isHost(host) || number < 1 || number > HostPort.PORT_MAX) {
      throw HostPort.notAnAddress(text);
    }
    return new HostPort(host, number);
  }

  private static boolean isHost(String host) {
    if (host.indexOf(':') >= 0) {
      return isIpv6(host);
    }
    // Not all that Java takes for one: 10.0.1 would be 10.0.0.1. But servers were told 127.1
    // before.
    return NUMERIC.matcher(host).matches()
        ? isLiteral(host) && (host.startsWith("127.") || host.split("\\.").length == 4)
        : HOST_NAME.matcher(host).matches();
  }

  private static boolean isIpv6(String text) {
    String withoutZone = text.replaceFirst("%\\w+$", "");
    return withoutZone.indexOf(':') >= 0 && isLiteral(withoutZone);
  }

  private static boolean isLiteral(String text) {
    try {
      return InetAddress.ofLiteral(text).getAddress().length > 0;
    } catch (IllegalArgumentException _) {
      return false; // the caller names the text and what it wants
    }
  }
}
