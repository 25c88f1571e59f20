package io.capstan.core.version;

/// The name that [ConflictRule] had at first; programs that use it go on working.
///
/// It has no default method: one would have its constants read before those of [ConflictRule] are
/// there.
///
/// @deprecated use [ConflictRule]
@Deprecated
public sealed interface Conflict permits ConflictRule {
    Conflict LWW = ConflictRule.LWW;
    Conflict SIBLINGS = ConflictRule.SIBLINGS;

    String name();

    String optionValue();

    VersionedRow merge(VersionedRow ours, VersionedRow theirs);

    String word();

    static Conflict valueOf(String name) {
        return ConflictRule.valueOf(name);
    }

    static Conflict[] values() {
        return ConflictRule.values();
    }
}
