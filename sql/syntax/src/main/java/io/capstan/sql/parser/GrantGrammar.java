package io.capstan.sql.parser;

import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.syntax.AccessDdl;
import io.capstan.sql.syntax.Command;
import io.capstan.sql.syntax.PrivilegeClass;
import io.capstan.sql.syntax.QualifiedName;
import io.capstan.sql.syntax.RoleName;
import io.capstan.sql.syntax.RoleStatement;
import io.capstan.sql.syntax.SchemaObjectKind;
import io.capstan.sql.syntax.Statement;
import java.util.List;

/// GRANT, REVOKE, ALTER DEFAULT PRIVILEGES, REASSIGN OWNED and DROP OWNED.
final class GrantGrammar {
    private GrantGrammar() {}

    static Statement statement(Tokens in) {
        if (in.accept("alter", "large")) return largeObjectOwner(in);
        if (in.acceptPhrase("alter", "default", "privileges")) return defaults(in);
        if (in.acceptPhrase("drop", "owned", "by"))
            return new AccessDdl.DropOwned(RoleGrammar.roles(in), ObjectGrammar.cascade(in));
        if (!in.acceptPhrase("reassign", "owned", "by")) return grant(in);
        List<RoleName> roles = RoleGrammar.roles(in);
        in.expect("to");
        return new AccessDdl.ReassignOwned(roles, RoleGrammar.role(in));
    }

    private static Statement grant(Tokens in) {
        boolean grants = in.expectAny("grant", "revoke").equals("grant");
        boolean onlyAdmin = !grants && in.accept("admin", "option");
        if (onlyAdmin) in.expect("for");
        boolean onlyOption = !grants && in.acceptPhrase("grant", "option", "for");
        List<AccessDdl.Named> privileges = privileges(in);
        if (onlyAdmin || !(onlyOption || in.at("on")))
            return membership(in, grants, privileges, onlyAdmin);
        in.expect("on");
        List<Long> oids = in.accept("large", "object") ? in.list(GrantGrammar::oid) : List.of();
        AccessDdl.Target target = oids.isEmpty() ? target(in) : null;
        List<RoleName> grantees = grantees(in, grants);
        boolean option = grants ? in.acceptPhrase("with", "grant", "option") : onlyOption;
        RoleName grantedBy = in.acceptPhrase("granted", "by") ? RoleGrammar.role(in) : null;
        var change =
                new AccessDdl.Change(
                        grants, privileges, grantees, option, !grants && ObjectGrammar.cascade(in));
        return target == null
                ? new Command.GrantOnLargeObjects(change, oids, grantedBy)
                : new AccessDdl.ChangePrivileges(change, target, grantedBy);
    }

    private static Statement largeObjectOwner(Tokens in) {
        in.expect("object");
        long oid = oid(in);
        in.expect("owner", "to");
        return new Command.SetLargeObjectOwner(oid, RoleGrammar.role(in));
    }

    private static long oid(Tokens in) {
        long oid = LiteralGrammar.signedLong(in);
        if (oid >>> Integer.SIZE == 0) return oid;
        throw new SqlException(
                SqlState.NUMERIC_VALUE_OUT_OF_RANGE,
                "value \"" + oid + "\" is out of range for type oid");
    }

    private static Statement membership(
            Tokens in, boolean grants, List<AccessDdl.Named> roles, boolean onlyAdmin) {
        in.expect(grants ? "to" : "from");
        List<RoleName> members = RoleGrammar.roles(in);
        boolean admin = grants ? in.acceptPhrase("with", "admin", "option") : onlyAdmin;
        if (in.acceptPhrase("granted", "by")) RoleGrammar.role(in);
        if (!grants) ObjectGrammar.cascade(in);
        if (roles.stream().anyMatch(role -> !role.columns().isEmpty()))
            throw new SqlException(
                    SqlState.INVALID_GRANT_OPERATION,
                    "column names cannot be included in GRANT/REVOKE ROLE");
        return new Command.ChangeRoles(
                new RoleStatement.Membership(
                        grants ? "GRANT ROLE" : "REVOKE ROLE",
                        grants,
                        roles.stream().map(role -> RoleName.of(role.word())).toList(),
                        members,
                        admin));
    }

    private static List<AccessDdl.Named> privileges(Tokens in) {
        if (!in.accept("all")) return in.list(GrantGrammar::privilege);
        in.accept("privileges");
        return List.of(new AccessDdl.Named("all", NameGrammar.optionalColumns(in)));
    }

    private static AccessDdl.Named privilege(Tokens in) {
        if (in.accept("alter", "system")) return new AccessDdl.Named("alter system", List.of());
        String word =
                in.atAny("select", "references", "create")
                        ? in.next().value()
                        : NameGrammar.name(in);
        return new AccessDdl.Named(word, NameGrammar.optionalColumns(in));
    }

    private static List<RoleName> grantees(Tokens in, boolean grants) {
        in.expect(grants ? "to" : "from");
        return in.list(_ -> {
            in.accept("group");
            return RoleGrammar.role(in);
        });
    }

    private static AccessDdl.Target target(Tokens in) {
        if (in.accept("all")) {
            String plural =
                    in.expectAny("tables", "sequences", "functions", "procedures", "routines");
            in.expect("in", "schema");
            return new AccessDdl.AllIn(plural, in.list(NameGrammar::name));
        }
        // The words for the kinds can also be names of tables.
        if (!List.of("to", "from", ",", ".").contains(in.following().syntax())) {
            if (in.at("foreign"))
                throw in.unsupported("a privilege on a foreign server or data wrapper");

            in.refuseAny("a privilege on", "parameter", "tablespace");
            if (in.atAny("function", "procedure", "routine", "type", "domain")) {
                SchemaObjectKind kind = in.expectConstant(SchemaObjectKind.class);
                return new AccessDdl.OfObjects(in.list(_ -> SchemaObjectGrammar.name(in, kind)));
            }
            if (in.atAny("schema", "database", "language"))
                return new AccessDdl.ByName(
                        in.expectConstant(PrivilegeClass.class),
                        in.list(_ ->
                                QualifiedName.of(NameGrammar.name(in), SqlException.NO_POSITION)));
            if (in.accept("sequence"))
                return new AccessDdl.ByName(
                        PrivilegeClass.SEQUENCE, in.list(NameGrammar::qualified));
        }
        in.accept("table");
        return new AccessDdl.ByName(PrivilegeClass.TABLE, in.list(NameGrammar::qualified));
    }

    private static Statement defaults(Tokens in) {
        List<RoleName> roles = List.of();
        List<String> schemas = List.of();
        while (in.atAny("for", "in")) {
            if (!(in.at("for") ? roles : schemas).isEmpty())
                throw Tokens.error("conflicting or redundant options", in.position());
            if (in.acceptPhrase("in", "schema")) {
                schemas = in.list(NameGrammar::name);
            } else {
                in.expect("for");
                in.expectAny("role", "user");
                roles = RoleGrammar.roles(in);
            }
        }
        boolean grants = in.expectAny("grant", "revoke").equals("grant");
        boolean onlyOption = !grants && in.acceptPhrase("grant", "option", "for");
        List<AccessDdl.Named> privileges = privileges(in);
        in.expect("on");
        PrivilegeClass kind =
                switch (in.expectAny(
                        "tables", "sequences", "functions", "routines", "types", "schemas")) {
                    case "tables" -> PrivilegeClass.TABLE;
                    case "sequences" -> PrivilegeClass.SEQUENCE;
                    case "types" -> PrivilegeClass.TYPE;
                    case "schemas" -> PrivilegeClass.SCHEMA;
                    default -> PrivilegeClass.FUNCTION;
                };
        List<RoleName> grantees = grantees(in, grants);
        boolean option = grants ? in.acceptPhrase("with", "grant", "option") : onlyOption;
        return new AccessDdl.ChangeDefaults(
                roles,
                schemas,
                kind,
                new AccessDdl.Change(
                        grants,
                        privileges,
                        grantees,
                        option,
                        !grants && ObjectGrammar.cascade(in)));
    }
}
