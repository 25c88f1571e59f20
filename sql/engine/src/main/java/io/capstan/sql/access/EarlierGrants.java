package io.capstan.sql.access;

import io.capstan.sql.schema.AccessList;
import io.capstan.sql.schema.AclItem;
import io.capstan.sql.schema.RelationDefinition;
import io.capstan.sql.schema.SchemaDefinition;
import io.capstan.sql.schema.SequenceDefinition;
import io.capstan.sql.schema.TableDefinition;
import io.capstan.sql.syntax.SqlPrivilege;
import java.util.List;
import java.util.Objects;

/// Keeps the scripts of earlier releases working, in which a GRANT on a table needed no second one
/// on its schema or sequence. Only a secure cluster had GRANT then, so only there this applies.
record EarlierGrants(Rights rights) {
    private static final int WRITING = SqlPrivilege.bits("awd");

    /// Whether a privilege on the whole relation stands in for USAGE of its schema. It does until
    /// the first GRANT or REVOKE on that schema, and never for the schema's routines and types.
    boolean reach(RelationDefinition relation) {
        return AccessList.of(rights.catalog(), relation.schemaOid(), 0).items() == null
                && granted(relation) != 0;
    }

    boolean reachAnyIn(SchemaDefinition schema) {
        return rights.catalog().relations().stream()
                .anyMatch(relation -> relation.schemaOid() == schema.oid() && reach(relation));
    }

    /// INSERT, UPDATE and DELETE together were one privilege, which included the sequences of the
    /// table's columns. It does until the first GRANT or REVOKE on such a sequence.
    boolean drawFrom(SequenceDefinition sequence) {
        return sequence.owner() != null
                && AccessList.of(rights.catalog(), sequence.oid(), 0).items() == null
                && rights.catalog()
                        .object(TableDefinition.class, sequence.owner().tableOid())
                        .filter(table -> (granted(table) & WRITING) == WRITING)
                        .isPresent();
    }

    /// Without PUBLIC, which did not exist, and without what an owner has.
    private int granted(RelationDefinition relation) {
        AccessList list = AccessList.of(rights.catalog(), relation.oid(), 0);
        List<AclItem> items = Objects.requireNonNullElse(list.items(), List.of());
        return Acls.privileges(
                items.stream()
                        .filter(item ->
                                !item.grantee().equals(AclItem.PUBLIC)
                                        && !item.grantee().equals(list.owner()))
                        .toList(),
                rights.who().inherited());
    }
}
