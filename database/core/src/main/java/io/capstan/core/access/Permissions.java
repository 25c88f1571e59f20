package io.capstan.core.access;

import io.capstan.core.Bytes;
import java.util.List;

/// All grants that one user has. What none of them includes is forbidden.
public record Permissions(List<Grant> grants) {
    public boolean include(Grant needed) {
        for (Grant grant : grants) if (grant.includes(needed)) return true;
        return false;
    }

    /// Whether one grant allows reading all keys in [from, until); an empty `until` is no bound.
    public boolean includeRange(String table, Bytes from, Bytes until) {
        for (Grant grant : grants) {
            if (!grant.includes(new Grant(Privilege.READ, table, from))) continue;
            Bytes end = grant.prefix().prefixEnd();
            if (end.isEmpty() || (!until.isEmpty() && until.compareTo(end) <= 0)) return true;
        }
        return false;
    }

    public boolean includeSomeKeys(Privilege privilege, String table) {
        return grants.stream().anyMatch(grant -> grant.appliesTo(privilege, table));
    }

    public boolean includeSomeTable(Privilege privilege) {
        return grants.stream().anyMatch(grant -> grant.appliesTo(privilege, grant.tables()));
    }

    /// Tells a user what is missing, and how to get it. Keys are left out, because logs get it too.
    public static String denial(String user, Grant missing) {
        Grant advised = missing.grantable();
        return "user "
                + user
                + " lacks the privilege "
                + advised.privilege().word()
                + (advised.prefix().isEmpty() ? " on " : " for these keys of ")
                + advised.tables()
                + (advised.equals(missing)
                        ? ""
                        : ", which is needed to "
                                + missing.privilege().word()
                                + " "
                                + missing.tables()
                                + " outside SQL")
                + "; an administrator can run: capstan grant "
                + advised.privilege().word()
                + " --table '"
                + advised.tables()
                + "' --to "
                + user;
    }
}
