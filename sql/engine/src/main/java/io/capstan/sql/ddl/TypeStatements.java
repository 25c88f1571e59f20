package io.capstan.sql.ddl;

import io.capstan.sql.binder.TypeResolver;
import io.capstan.sql.error.SqlErrors;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.schema.TypeDefinition;
import io.capstan.sql.syntax.QualifiedName;
import io.capstan.sql.syntax.TypeDdl;
import io.capstan.sql.syntax.TypeName;
import io.capstan.sql.type.SqlType;
import java.util.List;

/// Passes each statement about a type to the code for its kind, and has what these share.
record TypeStatements(SchemaEdit edit) {
    void run(TypeDdl statement) {
        switch (statement) {
            case TypeDdl.CreateEnum create -> new Enums(edit).create(create);
            case TypeDdl.AddLabel add -> new Enums(edit).add(add);
            case TypeDdl.RenameLabel rename -> new Enums(edit).rename(rename);
            case TypeDdl.CreateDomain create -> new DomainChanges(edit).create(create);
            case TypeDdl.AlterDomain alter -> new DomainChanges(edit).alter(alter);
            case TypeDdl.CommentOnCheck comment -> new DomainChanges(edit).comment(comment);
            case TypeDdl.CreateComposite create -> new Composites(edit).create(create);
            case TypeDdl.AlterComposite alter -> new Composites(edit).alter(alter);
        }
    }

    /// The schema of a new type, whose name must be free there.
    int schemaFor(QualifiedName name) {
        int schemaOid = edit.schemaFor(name);
        if (edit.catalog().type(schemaOid, name.name()).filter(type -> !type.isArray()).isPresent())
            throw TypeRules.duplicate(name.name());
        return schemaOid;
    }

    /// The definition that a statement wants to change. `noun` is as in `is not an enum`.
    <T extends TypeDefinition> T require(QualifiedName name, Class<T> kind, String noun) {
        SqlType type;
        try {
            type =
                    TypeResolver.resolve(
                            new TypeName(name, List.of(), false, null), edit.context().names());
        } catch (SqlException missing) {
            throw missing.withoutPosition();
        }
        return edit.catalog()
                .object(kind, type.oid())
                .orElseThrow(() ->
                        SqlErrors.of(
                                SqlState.WRONG_OBJECT_TYPE,
                                "%s is not %s",
                                type.displayName(),
                                noun));
    }
}
