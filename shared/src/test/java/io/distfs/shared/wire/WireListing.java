package io.distfs.shared.wire;

import io.distfs.shared.error.FsException;
import io.distfs.shared.transport.AdminRpcs;
import io.distfs.shared.transport.InspectRpcs;
import io.distfs.shared.transport.MessageKind;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.IntPredicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The kinds and tags that the decoders on the class path accept, and the program that prints them
 * for {@link ReleasedWireTest}.
 *
 * <p>Codecs do not declare their tags, so it probes them: a byte of a sample is a tag if the
 * decoder calls an unused value there unknown. Not thread-safe.
 */
final class WireListing {
  private static final int UNUSED_TAG = 0xFE;
  private static final int BYTE_VALUES = 256;
  private static final Pattern UNKNOWN_TAG =
      Pattern.compile("before byte \\d+: (.+): want a known tag, have " + UNUSED_TAG + "$");

  private final SortedMap<String, SortedSet<Integer>> tags = new TreeMap<>();

  @SuppressWarnings("ArrayRecordComponent") // never compared
  private record Probe(byte[] bytes, Function<ByteBuffer, ?> decoder) {
    static Probe of(Sample<?> sample) {
      ByteBuffer encoded = sample.encode();
      byte[] bytes = new byte[encoded.remaining()];
      encoded.get(bytes);
      return new Probe(bytes, sample::decode);
    }

    /** The message, or the FsException that refuses it. */
    Object withByte(int offset, int value) {
      byte[] changed = bytes.clone();
      changed[offset] = (byte) value;
      return decode(changed);
    }

    /** The same, if it ends at the offset in one tagged field that is empty. */
    Object withField(int offset, int tag) {
      byte[] changed = Arrays.copyOf(bytes, offset + 4);
      ByteBuffer.wrap(changed, offset, 4).put(new byte[] {1, (byte) tag, 0, 0});
      return decode(changed);
    }

    private Object decode(byte[] message) {
      try {
        return decoder.apply(ByteBuffer.wrap(message));
      } catch (FsException e) {
        return e;
      }
    }
  }

  private WireListing() {}

  public static void main(String[] arguments) {
    known()
        .forEach(
            (subject, numbers) ->
                System.out.println(
                    numbers.stream()
                        .map(String::valueOf)
                        .collect(Collectors.joining(" ", subject + ": ", ""))));
  }

  /** The numbers of each kind, tagged union and list of tagged fields, by its name. */
  static Map<String, SortedSet<Integer>> known() {
    WireListing listing = new WireListing();
    for (MessageKind kind : MessageKind.values()) {
      listing.add("kind " + kind, number -> MessageKind.of(number) == kind);
    }
    for (Probe probe : probes()) {
      for (int offset = 0; offset < probe.bytes().length; offset++) {
        listing.probeUnion(probe, offset);
        listing.probeFields(probe, offset);
      }
    }
    return listing.tags;
  }

  private static List<Probe> probes() {
    List<Probe> probes = new ArrayList<>(Samples.all().stream().map(Probe::of).toList());
    // These requests have no sample. Their tag comes first, or after an ID.
    Stream.<Function<ByteBuffer, ?>>of(
            AdminRpcs.STORE_ADMIN.request().decoder(),
            InspectRpcs.INSPECT.request().decoder(),
            ObjectCodec.REQUEST::decode)
        .forEach(decoder -> probes.add(new Probe(new byte[Long.BYTES + 1], decoder)));
    return probes;
  }

  private void probeUnion(Probe probe, int offset) {
    if (probe.withByte(offset, UNUSED_TAG) instanceof FsException refusal) {
      Matcher unknown = UNKNOWN_TAG.matcher(refusal.detail());
      if (unknown.find() && !tags.containsKey(unknown.group(1))) {
        String union = unknown.group(1);
        add(union, tag -> !isUnknown(probe.withByte(offset, tag), union, tag));
      }
    }
  }

  private static boolean isUnknown(Object outcome, String union, int tag) {
    return outcome instanceof FsException refusal
        && refusal.detail().endsWith(union + ": want a known tag, have " + tag);
  }

  /** A decoder skips a field that it does not know; any other changes the outcome. */
  private void probeFields(Probe probe, int offset) {
    Object skipped = probe.withField(offset, UNUSED_TAG);
    if (!(skipped instanceof FsException) && skipped.equals(probe.withField(offset, 0))) {
      String message = skipped.getClass().getName().replaceFirst(".*\\.", "").replace('$', '.');
      add("field of " + message, tag -> !skipped.equals(probe.withField(offset, tag)));
    }
  }

  private void add(String subject, IntPredicate isKnown) {
    IntStream.range(0, BYTE_VALUES)
        .filter(isKnown)
        .forEach(number -> tags.computeIfAbsent(subject, _ -> new TreeSet<>()).add(number));
  }
}
