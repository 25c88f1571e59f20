package io.capstan.sql.relation;

import io.capstan.sql.parser.Identifiers;
import io.capstan.sql.type.CompositeType;
import io.capstan.sql.type.RowTypes;
import io.capstan.sql.type.SqlType;
import io.capstan.sql.type.UserType;
import java.util.List;

/// Builds the types that have a name in a schema.
public final class UserTypes {
    private UserTypes() {}

    public static UserType.Identity identity(int oid, int arrayOid, String schema, String name) {
        return new UserType.Identity(
                oid, arrayOid, Identifiers.quote(schema), name, Identifiers.quote(name));
    }

    /// The type of a relation's rows.
    public static SqlType rowOf(Relation relation) {
        return rowOf(
                relation.oid(),
                relation.schema(),
                relation.name(),
                relation.columns().stream()
                        .filter(column -> !column.hidden() || column.isAddedLater())
                        .toList());
    }

    public static SqlType rowOf(int relationOid, String schema, String name, List<Column> columns) {
        if (!RowTypes.existsFor(relationOid)) return SqlType.rowOf(relationOid, fields(columns));
        int oid = RowTypes.oid(relationOid);
        return composite(identity(oid, oid + 1, schema, name), relationOid, columns);
    }

    public static SqlType composite(
            UserType.Identity identity, int relationOid, List<Column> columns) {
        return SqlType.composite(
                new CompositeType(identity, columns.stream().map(Column::number).toList()),
                relationOid,
                fields(columns));
    }

    private static List<SqlType.Field> fields(List<Column> columns) {
        return columns.stream()
                .map(column -> new SqlType.Field(column.name(), column.type()))
                .toList();
    }
}
