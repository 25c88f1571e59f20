package io.capstan.sql.schema;

import java.util.List;

/// The rarely used facts about an index, check or foreign key.
///
/// @param columns those of an index's INCLUDE, or of a foreign key's `ON DELETE SET NULL (...)`
/// @param initiallyDeferred of a deferrable key or exclusion constraint
/// @param parentOid the index or foreign key of the partitioned table to which it belongs, or 0
/// @param local false for a check that the table has only because a parent has it
/// @param noInherit whether a check is not passed on to children
/// @param exclusion of an exclusion constraint: its method, then the operator of each part
public record PartTraits(
        List<Integer> columns,
        boolean initiallyDeferred,
        int parentOid,
        boolean local,
        boolean noInherit,
        List<String> exclusion) {
    public static final PartTraits NONE =
            new PartTraits(List.of(), false, 0, true, false, List.of());

    public PartTraits {
        columns = List.copyOf(columns);
        exclusion = List.copyOf(exclusion);
    }

    public PartTraits withColumns(List<Integer> numbers) {
        return new PartTraits(numbers, initiallyDeferred, parentOid, local, noInherit, exclusion);
    }

    public PartTraits withInitiallyDeferred(boolean deferred) {
        return new PartTraits(columns, deferred, parentOid, local, noInherit, exclusion);
    }

    public PartTraits withParent(int oid) {
        return new PartTraits(columns, initiallyDeferred, oid, local, noInherit, exclusion);
    }

    public PartTraits withLocal(boolean isLocal) {
        return new PartTraits(columns, initiallyDeferred, parentOid, isLocal, noInherit, exclusion);
    }

    public PartTraits withNoInherit(boolean stays) {
        return new PartTraits(columns, initiallyDeferred, parentOid, local, stays, exclusion);
    }

    public List<String> exclusionOperators() {
        return exclusion.subList(1, exclusion.size());
    }

    public PartTraits withExclusion(List<String> methodAndOperators) {
        return new PartTraits(
                columns, initiallyDeferred, parentOid, local, noInherit, methodAndOperators);
    }
}
