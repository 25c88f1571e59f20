package io.capstan.sql.access;

import io.capstan.core.access.Grant;
import io.capstan.core.access.Privilege;
import io.capstan.core.access.RoleChange;
import io.capstan.sql.error.SqlErrors;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.schema.RelationDefinition;
import io.capstan.sql.schema.SequenceDefinition;
import io.capstan.sql.syntax.QualifiedName;
import io.capstan.sql.syntax.RoleStatement;
import io.capstan.sql.table.CatalogNamespace;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/// Translates SQL's statements about roles into the cluster's changes. A privilege that Capstan
/// could only give together with others is refused.
record RoleStatements(AccessPolicy policy, GrantNames names) {
    private static final List<String> WRITE_WORDS = List.of("insert", "update", "delete");

    List<RoleChange> changes(RoleStatement statement) {
        List<RoleChange> changes = new ArrayList<>();
        switch (statement) {
            case RoleStatement.Define define -> define(define, changes);
            case RoleStatement.Drop drop -> {
                for (String name : drop.names())
                    changes.add(new RoleChange.Drop(name, drop.ifExists()));
            }
            case RoleStatement.Membership change -> {
                for (String role : change.members())
                    for (String memberOf : change.roles())
                        changes.add(
                                change.grants()
                                        ? new RoleChange.AddMembership(role, memberOf)
                                        : new RoleChange.RemoveMembership(role, memberOf));
            }
            case RoleStatement.Privileges change -> {
                for (Grant grant : grants(change))
                    for (String role : change.roles()) changes.add(changeOf(role, grant, change));
            }
        }
        return changes;
    }

    private void define(RoleStatement.Define role, List<RoleChange> changes) {
        String name = role.name();
        if (role.creates())
            changes.add(new RoleChange.Create(name, Boolean.TRUE.equals(role.login())));
        else if (role.login() != null) changes.add(new RoleChange.SetLogin(name, role.login()));
        if (role.superuser() != null)
            changes.add(
                    role.superuser()
                            ? new RoleChange.AddGrant(name, Grant.EVERYTHING)
                            : new RoleChange.RemoveExactGrant(name, Grant.EVERYTHING));
        if (role.password() != null)
            changes.add(
                    new RoleChange.SetPassword(
                            name,
                            Optional.of(role.password())
                                    .filter(text -> !text.isEmpty())
                                    .map(policy::verifier)));
        for (String other : role.memberOf()) changes.add(new RoleChange.AddMembership(name, other));
    }

    /// As in PostgreSQL, CREATE on a database and on its schemas are separate.
    private static RoleChange changeOf(String role, Grant grant, RoleStatement.Privileges change) {
        if (change.grants()) return new RoleChange.AddGrant(role, grant);
        return grant.privilege() == Privilege.CREATE
                        && change.target() == RoleStatement.Target.DATABASE
                ? new RoleChange.RemoveExactGrant(role, grant)
                : new RoleChange.RemoveGrant(role, grant);
    }

    private List<Grant> grants(RoleStatement.Privileges change) {
        List<Grant> grants = new ArrayList<>();
        for (QualifiedName object : change.objects()) {
            String tables = tables(change.target(), object);
            for (String word : change.privileges())
                privileges(word, change)
                        .forEach(privilege -> grants.add(Grant.on(privilege, tables)));
        }
        return grants.stream().distinct().toList();
    }

    private static List<Privilege> privileges(String word, RoleStatement.Privileges change) {
        boolean onContainer =
                change.target() == RoleStatement.Target.SCHEMA
                        || change.target() == RoleStatement.Target.DATABASE;
        if (word.equals("all") && !change.grants())
            return onContainer
                    ? List.of(Privilege.values()).reversed()
                    : List.of(Privilege.ADMINISTER, Privilege.WRITE, Privilege.READ);
        for (Privilege privilege : Privilege.values())
            if (privilege.word().equals(word)) return List.of(privilege);
        if (onContainer) {
            if (word.equals("all")) return List.of(Privilege.CREATE);
            // Every user has these.
            if (change.grants() && List.of("usage", "connect").contains(word)) return List.of();
        } else {
            if (word.equals("all")) return List.of(Privilege.READ, Privilege.WRITE);
            if (word.equals("select")) return List.of(Privilege.READ);
            if (WRITE_WORDS.contains(word) && change.privileges().containsAll(WRITE_WORDS))
                return List.of(Privilege.WRITE);
        }
        throw SqlException.unsupported(
                        change.command() + " of " + word.toUpperCase(Locale.ROOT) + " on its own")
                .withHint(
                        "Use READ (SELECT), WRITE (INSERT, UPDATE and DELETE together), CREATE or"
                                + " ADMINISTER.");
    }

    private String tables(RoleStatement.Target target, QualifiedName object) {
        return switch (target) {
            case TABLE, SEQUENCE -> {
                RelationDefinition relation =
                        names.names()
                                .find(object)
                                .orElseThrow(() -> CatalogNamespace.undefinedRelation(object));
                if (relation instanceof SequenceDefinition sequence && sequence.owner() != null)
                    throw SqlException.unsupported("a privilege on a column's sequence")
                            .withHint("The privileges on its table apply to it.");
                yield names.ofRelation(relation);
            }
            case TABLES_IN_SCHEMA, SCHEMA ->
                    names.ofSchema(
                            names.names()
                                    .catalog()
                                    .schema(object.toString())
                                    .orElseThrow(() ->
                                            SqlErrors.of(
                                                    SqlState.INVALID_SCHEMA_NAME,
                                                    "schema \"%s\" does not exist",
                                                    object))
                                    .name());
            case DATABASE -> GrantNames.allIn(object.toString());
        };
    }
}
