package io.capstan.sql.access;

import io.capstan.sql.error.Notice;
import io.capstan.sql.error.SqlErrors;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.schema.AclItem;
import io.capstan.sql.syntax.AccessDdl;
import io.capstan.sql.syntax.RoleName;
import io.capstan.sql.syntax.SqlPrivilege;
import java.util.Collections;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;

/// Applies one GRANT or REVOKE to lists of items, as far as the user's grant options allow.
public record AclChange(SessionAccess access, AccessDdl.Change change, Consumer<Notice> notices) {
    private record Grantor(String role, int options) {}

    public boolean isAll() {
        return change.privileges().getFirst().word().equals("all");
    }

    /// The privileges that the statement names without columns. `noun` is for the error.
    public int onWhole(int allowed, String noun) {
        int bits = 0;
        for (AccessDdl.Named named : change.privileges())
            if (named.columns().isEmpty()) bits |= bits(named.word(), allowed, noun);
        return bits;
    }

    public static int bits(String word, int allowed, String noun) {
        if (word.equals("all")) return allowed;
        if (word.equals("rule") || GrantsByName.isWord(word)) return 0;
        SqlPrivilege privilege =
                SqlPrivilege.named(word)
                        .orElseThrow(() ->
                                SqlErrors.of(
                                        SqlState.SYNTAX_ERROR,
                                        "unrecognized privilege type \"%s\"",
                                        word));
        if ((privilege.bit() & allowed) != 0) return privilege.bit();
        throw SqlErrors.of(
                SqlState.INVALID_GRANT_OPERATION,
                "invalid privilege type %s for %s",
                privilege == SqlPrivilege.TEMPORARY ? "TEMP" : privilege.keywords(),
                noun);
    }

    public List<AclItem> applyTo(Securable object, int wanted) {
        return applyTo(
                object,
                object.items(),
                List.of(),
                wanted,
                '"' + object.name() + '"',
                object::denial);
    }

    /// The grant options on the relation count for its columns too.
    public List<AclItem> applyToColumn(
            Securable relation, String column, List<AclItem> items, int wanted) {
        String name = "column \"" + column + "\" of relation \"" + relation.name() + '"';
        return applyTo(
                relation,
                items,
                relation.items(),
                wanted,
                name,
                () ->
                        new SqlException(
                                SqlState.INSUFFICIENT_PRIVILEGE, "permission denied for " + name));
    }

    private List<AclItem> applyTo(
            Securable object,
            List<AclItem> items,
            List<AclItem> further,
            int wanted,
            String name,
            Supplier<SqlException> denial) {
        List<AclItem> all = Stream.concat(further.stream(), items.stream()).toList();
        Grantor grantor = grantor(object, all, wanted);
        if (grantor.options() == 0 && Acls.privileges(all, access.identity().inherited()) == 0)
            throw access.audited(denial.get());
        int allowed = wanted & grantor.options();
        if (allowed == 0 || (allowed != wanted && !isAll()))
            warn(allowed == 0 ? "no" : "not all", name);
        return merge(items, allowed, grantor.role(), object.owner());
    }

    private void warn(String howMany, String name) {
        notices.accept(
                change.grants()
                        ? Notice.warning(
                                SqlState.PRIVILEGE_NOT_GRANTED,
                                howMany + " privileges were granted for " + name)
                        : Notice.warning(
                                SqlState.PRIVILEGE_NOT_REVOKED,
                                howMany + " privileges could be revoked for " + name));
    }

    /// Of the user's roles, the one that has the most of the grant options.
    private Grantor grantor(Securable object, List<AclItem> items, int wanted) {
        if (access.rights().owns(object)) return new Grantor(object.owner(), wanted);
        var best = new Grantor(access.identity().role(), 0);
        for (String role : access.identity().inherited()) {
            int options = Acls.options(items, Collections.singleton(role)) & wanted;
            if (Integer.bitCount(options) > Integer.bitCount(best.options()))
                best = new Grantor(role, options);
        }
        return best;
    }

    public List<AclItem> merge(List<AclItem> items, int privileges, String grantor, String owner) {
        RoleGraph graph = access.roles().graph();
        for (RoleName name : change.grantees()) {
            String grantee = access.resolveOrPublic(name);
            if (!change.grants()) {
                items =
                        Acls.minus(
                                items,
                                new AclItem(
                                        grantee,
                                        grantor,
                                        change.grantOption() ? 0 : privileges,
                                        privileges),
                                owner,
                                change.cascade(),
                                graph);
                continue;
            }
            if (change.grantOption() && grantee.equals(AclItem.PUBLIC))
                throw new SqlException(
                        SqlState.INVALID_GRANT_OPERATION,
                        "grant options can only be granted to roles");
            var added =
                    new AclItem(
                            grantee, grantor, privileges, change.grantOption() ? privileges : 0);
            Acls.requireNoCircle(items, added, owner, graph);
            items = Acls.plus(items, added);
        }
        return items;
    }
}
