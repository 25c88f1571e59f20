package io.capstan.sql.system;

/// Tells which writes a relation takes, for `information_schema` and the functions behind it.
final class Updatability {
    /// The bits of `pg_relation_is_updatable`.
    static final int UPDATE = 4;

    static final int INSERT = 8;
    static final int DELETE = 16;

    private Updatability() {}

    static int operations(CatalogObjects objects, RelationInfo relation) {
        if (relation instanceof RelationInfo.View view)
            return objects.session()
                    .writableColumns(view.definition())
                    .map(columns -> columns.isEmpty() ? DELETE : INSERT | UPDATE | DELETE)
                    .orElse(0);
        return relation instanceof RelationInfo.Table && relation.kind() == RelationInfo.Kind.TABLE
                ? INSERT | UPDATE | DELETE
                : 0;
    }

    static boolean takesRows(CatalogObjects objects, RelationInfo relation) {
        return (operations(objects, relation) & INSERT) != 0;
    }

    static boolean ofColumn(CatalogObjects objects, RelationInfo relation, int number) {
        if (number <= 0) return false;
        if (relation instanceof RelationInfo.View view)
            return objects.session()
                    .writableColumns(view.definition())
                    .map(columns -> columns.get(number - 1))
                    .orElse(false);
        return takesRows(objects, relation);
    }
}
