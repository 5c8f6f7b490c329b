package io.distfs.rules.inode;

import io.distfs.shared.error.FsException;
import io.distfs.shared.fs.AccessListNames;
import io.distfs.shared.fs.AttributeChange;
import io.distfs.shared.fs.Attributes;
import io.distfs.shared.fs.ByteString;
import io.distfs.shared.fs.Credentials;
import io.distfs.shared.message.Mutation;
import org.jspecify.annotations.Nullable;

/**
 * Access lists that say no more than a mode. That is how {@code cp -p}, {@code mv}, {@code sed -i}
 * and editors give a file its mode where there are such lists. Stateless.
 */
public final class ModeAsList {

  private static final int SPECIAL = 07000;
  private static final int MODE = 07777;

  private ModeAsList() {}

  /** The chmod(2) that a change of an extended attribute is certain to come to, or null. */
  public static Mutation.@Nullable SetAttributes asChmod(Attributes known, Mutation change) {
    return switch (change) {
      case Mutation.SetXattr set
          when set.name().equals(AccessListNames.ACCESS)
              && set.flags() == Mutation.SetXattr.SAME_STAYS -> {
        Integer bits = permissions(set.value());
        yield bits == null
            ? null
            : chmod(known, (known.mode() & SPECIAL) | bits, set.credentials());
      }
      case Mutation.RemoveXattr remove when AccessListNames.has(remove.name()) ->
          chmod(known, known.mode() & MODE, remove.credentials());
      default -> null;
    };
  }

  /** Unlike chmod(2) itself, a list that says what is so already leaves even ctime alone. */
  public static boolean changesNothing(Attributes known, Mutation.SetAttributes chmod) {
    return chmod.change().equals(AttributeChange.ofMode(known.mode() & MODE));
  }

  private static Mutation.@Nullable SetAttributes chmod(
      Attributes known, int mode, Credentials who) {
    AttributeChange change = AttributeChange.ofMode(mode);
    return known.bare() && NewAttributes.areCertain(known, change, who)
        ? new Mutation.SetAttributes(known.inode(), change, who)
        : null;
  }

  private static @Nullable Integer permissions(ByteString list) {
    try {
      AccessList parsed = AccessList.parse(list);
      return parsed != null && parsed.canonical().isMinimal() ? parsed.permissions() : null;
    } catch (FsException _) {
      return null; // malformed: the server decides which error takes precedence
    }
  }
}
