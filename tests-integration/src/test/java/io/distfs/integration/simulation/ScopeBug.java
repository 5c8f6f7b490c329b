package io.distfs.integration.simulation;

import io.distfs.integration.harness.SourceEdit;
import io.distfs.server.assembly.ServerParts;
import java.util.List;

/** Broken rules of scoped keys, which the seeds of {@link TenantMaker} must find. */
final class ScopeBug {
  private static final String NEEDS = "shared/message/MutationNeeds";
  private static final String RULE = "rules/query/ScopeRule";

  private ScopeBug() {}

  static List<InjectedBug> all() {
    return List.of(
        bug(
            "A_CLONES_SOURCE_IS_UNCHECKED",
            edit(NEEDS, ".and(List.of(clone.source()), Access.READ)", "")),
        bug(
            "THE_PARTS_OF_A_BATCH_ARE_UNCHECKED",
            edit(
                "rules/apply/TogetherRule",
                "transition.noteWritten();",
                "transition.noteWritten(); transition.setScope(ScopeGuard.NONE);")),
        bug("AN_EXTENT_NAMES_A_FOREIGN_BLOCK", edit(NEEDS, ".referencing(blocks)", "")),
        bug(
            "ANY_ORPHAN_CAN_BE_HELD",
            edit(
                "rules/apply/ScopeGuard",
                ".filter(inode -> rule.permits(inode, Need.Access.STAT))",
                "")),
        bug(
            "THE_REACH_CACHE_SURVIVES_A_MOVE",
            edit("rules/query/ReachCache", "&& entry.moves == moves", "")),
        bug(
            "A_PART_OF_A_BLOCK_GETS_A_RAW_TICKET",
            edit(
                "shared/fs/BlockInfo",
                "extent.blockOffset() == 0 && extent.length() == logicalLength()",
                "true"),
            edit(
                "client/meta/SliceBlocks",
                "block.block(), 0)",
                "block.block(), extent.blockOffset())")),
        bug(
            "A_TICKET_OMITS_THE_KEY",
            edit("server/access/Tickets", "holder.i32(key.number());", "")),
        bug(
            "A_SCOPED_KEY_USES_AN_UNBOUND_SESSION",
            edit(
                "server/session/SessionOwners",
                "Objects.equals(request.scoped(), identity.scoped())",
                "true")),
        bug(
            "SETTINGS_ALONE_CHANGE_A_SCHEDULE",
            edit(NEEDS, "EnumSet.allOf(Right.class)", "Set.of(Right.SETTINGS)")),
        bug("A_WRITE_LEASE_ENDS_WITH_A_MOVE", edit(RULE, "holdings.hasWritten(id)", "false")),
        bug(
            "ANY_BLOCK_CAN_BE_ABANDONED",
            edit(
                "server/access/GrantGate",
                "judge(key, List.of(abandon.block())) != Verdict.GRANTED",
                "false")),
        bug(
            "A_MAPPED_KEY_LEASES_ROOTS_FILE",
            edit(RULE, " && isPermitted(inode, Need.Access.LEASE)", "")),
        bug("A_HELD_ORPHAN_IS_OUT_OF_REACH", edit(RULE, " || holdings.hasOrphan(inode)", "")),
        bug(
            "ONLY_THE_PRIMARY_LINK_IS_CLIMBED",
            edit("rules/query/Tree", "inode.nlink > 1 && furtherLink(inode) != null", "false")),
        bug(
            "LEASES_ARE_RECALLED_BEFORE_THE_CHECK",
            edit("server/access/ScopeChecks", "Errno errno = isFlush ?", "Errno errno = true ?")));
  }

  private static SourceEdit edit(String type, String text, String by) {
    return new SourceEdit(type.substring(0, type.indexOf('/')), type, text, by);
  }

  private static InjectedBug bug(String name, SourceEdit... edits) {
    return new InjectedBug(name, List.of(edits), () -> ServerParts.USUAL);
  }
}
