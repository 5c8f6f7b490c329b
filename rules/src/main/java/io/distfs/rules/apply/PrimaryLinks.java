package io.distfs.rules.apply;

import io.distfs.rules.row.Dentry;
import io.distfs.rules.row.HeldCharge;
import io.distfs.rules.row.Inode;
import io.distfs.rules.row.Level;
import io.distfs.rules.row.LinkGroups;
import io.distfs.rules.row.Links;
import io.distfs.rules.row.Refusal;
import io.distfs.rules.row.UsageRow;
import io.distfs.shared.error.Errno;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.message.SessionMode;
import io.distfs.shared.setting.SettingsOwner;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Chooses the primary entry of a file with several hard links, where its usage counts. From feature
 * level 15 that entry lies under every directory quota that any other does, and in the trash only
 * if all do. Where no entry does, a {@link HeldCharge} counts the file for the remaining quotas. So
 * removing a link, which cannot be refused, never adds to a quota. Confined to one command.
 */
final class PrimaryLinks {
  private final Transition transition;
  private final Map<InodeId, Place> places = new HashMap<>();
  private final Map<InodeId, Departure> departures = new HashMap<>();

  /** For each file, the directories in which it has got or lost a link. */
  private final Map<InodeId, Set<InodeId>> relinked = new HashMap<>();

  private final Set<InodeId> reelected = new HashSet<>();
  private final Set<InodeId> conflicting = new HashSet<>();

  /** What lies above a directory, itself included. */
  private record Place(boolean isInTrash, List<SettingsOwner> quotas) {
    boolean covers(Place other) {
      return other.isInTrash || (!isInTrash && quotas.containsAll(other.quotas));
    }

    /** The quotas that a further link here counts for. */
    List<SettingsOwner> charged() {
      return isInTrash ? List.of() : quotas;
    }
  }

  private record Departure(Place place, boolean wasPrimary) {}

  PrimaryLinks(Transition transition) {
    this.transition = transition;
  }

  private boolean isNeeded() {
    return transition.level() >= Level.RESILIENCE
        && (transition.usageCount() != null || transition.trashGuard().root() != null);
  }

  /** See {@link LinkRule#detach}. */
  void detach(InodeId directory, Dentry entry) {
    Inode child = transition.linked(entry.inode());
    boolean wasPrimary = Links.isPrimary(child, directory, entry.cookie());
    LinkRule.detach(transition, directory, entry);
    TrashedLinks.detached(transition, child, directory);
    if (child.isDirectory() || !isNeeded()) {
      return;
    }
    noteRelinked(child, directory);
    if (child.parentCookie == 0) {
      return;
    }
    Place left = place(directory);
    departures.put(child.id, new Departure(left, wasPrimary));
    if (wasPrimary) {
      elect(child, left);
      if (!left.isInTrash && transition.trashGuard().holds(child)) {
        TrashedLinks.leftOpen(transition.transaction(), child, left.quotas);
      }
    }
  }

  /** See {@link LinkRule#attach}. */
  void attach(Inode child, InodeId directory, long cookie) {
    LinkRule.attach(transition, child, directory, cookie);
    if (Links.isPrimary(child, directory, cookie) || !isNeeded()) {
      return;
    }
    noteRelinked(child, directory);
    Place added = place(directory);
    TrashedLinks.attached(transition, child, added.isInTrash);
    Place primary = place(new InodeId(child.parent));
    Departure departure = departures.get(child.id);
    boolean isPromoted;
    if (departure != null && departure.place.equals(added)) {
      isPromoted = departure.wasPrimary;
    } else {
      isPromoted = !primary.covers(added) && added.covers(primary);
      if (!isPromoted && !primary.covers(added)) {
        conflicting.add(child.id);
      }
    }
    if (isPromoted) {
      Links.promote(transition.transaction(), child, directory, cookie);
    }
  }

  private void noteRelinked(Inode file, InodeId directory) {
    relinked.computeIfAbsent(file.id, _ -> new LinkedHashSet<>()).add(directory);
  }

  /** After a rename: the links below a directory have moved with it. EXDEV if too many. */
  void moved(Inode inode, InodeId from, InodeId to) {
    if (!inode.isDirectory() || !isNeeded()) {
      return;
    }
    if (inode.id.equals(transition.trashGuard().root())
        || transition.trashGuard().holdsDirectory(from)) {
      TrashedLinks.directoryLeft(transition.transaction());
    }
    if (from.equals(to)) {
      return;
    }
    places.clear();
    transition.trashGuard().directoryMoved();
    if (place(from).equals(place(to))) {
      return;
    }
    Set<InodeId> files = new LinkedFiles(transition, inode.id).find();
    if (files != null) {
      files.forEach(this::reelect);
    } else if (transition.hasSession()
        && !transition.isPromised()
        && !place(from).quotas.equals(place(to).quotas)) {
      Refusal.when(!Sessions.isIn(transition, SessionMode.RESTORING), Errno.EXDEV);
    }
  }

  /** A directory has got a quota, or lost it. */
  void limited(InodeId directory) {
    Set<InodeId> files = isNeeded() ? new LinkedFiles(transition, directory).find() : null;
    if (files != null) {
      files.forEach(this::reelect);
    }
  }

  private void reelect(InodeId id) {
    Inode file = transition.linked(id);
    reelected.add(id);
    boolean hasChanged = elect(file, null);
    if (!uncovered(file).equals(HeldCharge.read(transition.transaction(), id).owners())) {
      conflicting.add(id);
      hasChanged = true;
    }
    if (hasChanged) {
      transition.changeInPlace(file);
    }
  }

  /** Whether a file has a link below a directory that has moved, or whose quota has changed. */
  boolean wasReelected(InodeId file) {
    return reelected.contains(file);
  }

  /** The directories with a quota at or above this one, as the command has left them so far. */
  List<SettingsOwner> covering(InodeId directory) {
    return place(directory).quotas;
  }

  /**
   * Returns whether another entry became the primary one.
   *
   * @param enough ends the search, so that removing many links of one file takes linear time
   */
  private boolean elect(Inode file, @Nullable Place enough) {
    Place best = place(new InodeId(file.parent));
    byte[] winner = null;
    LinkGroups links = Links.further(transition.transaction(), file.id);
    for (byte[] link; (enough == null || !best.covers(enough)) && (link = links.next()) != null; ) {
      Place place = place(Links.directory(link));
      if ((!best.covers(place) && place.covers(best))
          || (enough != null && isIncremental(file) && place.covers(enough))) {
        best = place;
        winner = link;
      }
    }
    if (winner != null) {
      Links.promote(transition.transaction(), file, Links.directory(winner), Links.cookie(winner));
    }
    return winner != null;
  }

  /**
   * The quotas that cover a further link of a file, but not its primary one.
   *
   * @param before those from before the command; the links are read only if the answer may differ
   */
  List<SettingsOwner> furtherQuotas(Inode file, List<SettingsOwner> before) {
    boolean mayDiffer =
        conflicting.contains(file.id) || (!before.isEmpty() && relinked.containsKey(file.id));
    if (!mayDiffer) {
      return before;
    }
    return isIncremental(file) && !wasReelected(file.id) ? adjusted(file, before) : uncovered(file);
  }

  /** Reading all links corrects a charge that a search with too many links has left outdated. */
  private boolean isIncremental(Inode file) {
    return transition.level() >= Level.SAFE_DEFAULTS && file.nlink > Links.FEW;
  }

  /**
   * Only the quotas of a directory whose links have changed can come or go, and one link settles
   * each. So all directories are read only when the file has left a quota.
   */
  private List<SettingsOwner> adjusted(Inode file, List<SettingsOwner> before) {
    List<SettingsOwner> primary = place(new InodeId(file.parent)).quotas;
    Set<SettingsOwner> quotas = new LinkedHashSet<>(before);
    quotas.removeIf(quota -> primary.contains(quota) || !transition.quotas().isLimited(quota));
    for (InodeId directory : relinked.getOrDefault(file.id, Set.of())) {
      Set<SettingsOwner> unproven = new LinkedHashSet<>(place(directory).charged());
      primary.forEach(unproven::remove);
      quotas.addAll(unproven);
      LinkGroups links = Links.near(transition.transaction(), file, directory);
      for (byte[] link; !unproven.isEmpty() && (link = links.next()) != null; ) {
        place(Links.directory(link)).charged().forEach(unproven::remove);
      }
      quotas.removeAll(unproven);
    }
    return List.copyOf(quotas);
  }

  private List<SettingsOwner> uncovered(Inode file) {
    Set<SettingsOwner> quotas = new LinkedHashSet<>();
    LinkGroups links = Links.further(transition.transaction(), file.id);
    for (byte[] link; (link = links.next()) != null; ) {
      quotas.addAll(place(Links.directory(link)).charged());
    }
    place(new InodeId(file.parent)).quotas.forEach(quotas::remove);
    return List.copyOf(quotas);
  }

  private Place place(InodeId directory) {
    Place known = places.get(directory);
    if (known == null) {
      List<SettingsOwner> quotas = new ArrayList<>();
      for (InodeId at = directory; at != null; at = UsageRow.parent(transition.peek(at))) {
        if (transition.quotas().isLimited(SettingsOwner.of(at))) {
          quotas.add(SettingsOwner.of(at));
        }
      }
      known = new Place(transition.trashGuard().holdsDirectory(directory), quotas);
      places.put(directory, known);
    }
    return known;
  }
}
