package io.distfs.mount.command;

import static java.lang.foreign.ValueLayout.JAVA_BYTE;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.SymbolLookup;
import java.util.NoSuchElementException;

/**
 * Gives a flag of the running JVM a value that its command line does not take; see
 * docs/decisions/young-mounts.md. Flags are found by the tables in which HotSpot describes itself
 * to debuggers (vmStructs.hpp). Confined to one thread.
 */
@SuppressWarnings("restricted") // addresses and offsets are all the JVM's own
final class JvmFlags {
  /** The release whose tables and flags this is tested with. */
  private static final int RELEASE = 25;

  /** JVMFlag::TYPE_intx: 64 bits. */
  private static final int TYPE_INTX = 3;

  private static final String FLAG = "JVMFlag";

  private final MemorySegment memory = MemorySegment.NULL.reinterpret(Long.MAX_VALUE);
  private final SymbolLookup jvm = SymbolLookup.libraryLookup("libjvm.so", Arena.global());

  private JvmFlags() {}

  /** False, and nothing is changed, unless this JVM has such a number with the expected value. */
  static boolean replace(String name, long expected, long value) {
    if (Runtime.version().feature() != RELEASE) {
      return false;
    }
    try {
      return new JvmFlags().replaceFound(name, expected, value);
    } catch (IllegalArgumentException | NoSuchElementException _) {
      return false; // another make of JVM: it has no such library, or no such tables
    }
  }

  private boolean replaceFound(String name, long expected, long value) {
    long flag = flag(name);
    if (memory.get(JAVA_INT, flag + offset("_type")) != TYPE_INTX) {
      return false;
    }
    long address = word(flag + offset("_addr"));
    if (word(address) != expected) {
      return false;
    }
    memory.set(JAVA_LONG, address, value);
    return true;
  }

  private long flag(String name) {
    long first = word(word(field("flags") + exported("StructEntryAddressOffset")));
    long nameOffset = offset("_name");
    long type = row(exported("Types"), exported("TypeEntryArrayStride"), typeName("Type"), FLAG);
    return row(first, word(type + exported("TypeEntrySizeOffset")), nameOffset, name);
  }

  private long offset(String field) {
    return word(field(field) + exported("StructEntryOffsetOffset"));
  }

  /** The row that describes a field of a flag. */
  private long field(String name) {
    long rowBytes = exported("StructEntryArrayStride");
    long typeName = typeName("Struct");
    long fieldName = exported("StructEntryFieldNameOffset");
    long row = row(exported("Structs"), rowBytes, typeName, FLAG);
    while (!isText(word(row + fieldName), name)) {
      row = row(row + rowBytes, rowBytes, typeName, FLAG);
    }
    return row;
  }

  private long typeName(String table) {
    return exported(table + "EntryTypeNameOffset");
  }

  /** The first from here on with that name; each table ends with a row that has none. */
  private long row(long first, long rowBytes, long nameOffset, String name) {
    for (long row = first; word(row + nameOffset) != 0; row += rowBytes) {
      if (isText(word(row + nameOffset), name)) {
        return row;
      }
    }
    throw new NoSuchElementException(name);
  }

  /** Without making a string of each: thousands are looked at, by the interpreter. */
  private boolean isText(long address, String text) {
    return memory.get(JAVA_BYTE, address) == text.charAt(0)
        && memory.getString(address).equals(text);
  }

  private long exported(String name) {
    return word(jvm.findOrThrow("gHotSpotVM" + name).address());
  }

  private long word(long address) {
    return memory.get(JAVA_LONG, address);
  }
}
