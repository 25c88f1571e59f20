package io.capstan.sql.tentative;

import io.capstan.sql.access.FeedRights;
import io.capstan.sql.access.SessionAccess;
import java.util.List;

/// Decides what a database's owner sees of held transactions. They contain rows that it may have no
/// right to read, and that even their own user may only have changed.
public record HeldAccess(SessionAccess access) {
    /// Nobody has rights on a table that is gone.
    public boolean seesRowsOf(int tableOid) {
        if (access.isSuperuser()) return true;
        var rights = new FeedRights(access.rights());
        return rights.maySelect(tableOid) && !rights.isLimitedByPolicies(tableOid);
    }

    /// A later role of the same name inherits nothing, so only superusers act for a user that is
    /// gone.
    public boolean actsFor(RecordedUser user) {
        return access.isSuperuser()
                || (user.isAmong(access.roles()) && access.isMemberOf(user.name()));
    }

    public void requireActsFor(RecordedUser user) {
        access.requireMemberOf(user.name());
        if (!actsFor(user))
            throw access.denial(
                    "must be superuser, because role \""
                            + user.name()
                            + "\" is not the one that made this transaction");
    }

    /// A sentence on a transaction of this user that quotes these tables, or why it is hidden.
    public String shown(String detail, RecordedUser user, List<Integer> tableOids) {
        if (!actsFor(user)) return "only members of its user's role see why";
        return tableOids.stream().allMatch(this::seesRowsOf)
                ? detail
                : "only those who may read all rows of its tables see the detail";
    }
}
