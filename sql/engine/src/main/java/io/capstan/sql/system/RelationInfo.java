package io.capstan.sql.system;

import io.capstan.sql.schema.IndexDefinition;
import io.capstan.sql.schema.PartTraits;
import io.capstan.sql.schema.RelationDefinition;
import io.capstan.sql.schema.SchemaDefinition;
import io.capstan.sql.schema.SequenceDefinition;
import io.capstan.sql.schema.TableColumn;
import io.capstan.sql.schema.TableDefinition;
import io.capstan.sql.schema.ViewDefinition;
import java.util.List;
import java.util.stream.Stream;

/// Anything with a row in `pg_class`.
sealed interface RelationInfo extends SchemaMember {
    /// The values of `relkind`.
    enum Kind {
        TABLE('r'),
        INDEX('i'),
        VIEW('v'),
        MATERIALIZED_VIEW('m'),
        COMPOSITE_TYPE('c'),
        SEQUENCE('S');

        final char code;

        Kind(char code) {
            this.code = code;
        }
    }

    int oid();

    Kind kind();

    /// A table or view of a system schema, or the fields of a composite type.
    record BuiltIn(
            int oid, SchemaDefinition schema, String name, Kind kind, List<TableColumn> columns)
            implements RelationInfo {}

    /// A relation with its own entry in the catalog.
    sealed interface Defined extends RelationInfo {
        RelationDefinition definition();

        @Override
        default int oid() {
            return definition().oid();
        }

        @Override
        default String name() {
            return definition().name();
        }

        @Override
        default Kind kind() {
            return switch (this) {
                case Table table ->
                        table.definition().isMaterializedView()
                                ? Kind.MATERIALIZED_VIEW
                                : Kind.TABLE;
                case View _ -> Kind.VIEW;
                case Sequence _ -> Kind.SEQUENCE;
            };
        }
    }

    /// A user's table.
    record Table(SchemaDefinition schema, TableDefinition definition) implements Defined {
        Stream<Index> indexes() {
            return definition.indexes().stream().map(index -> new Index(this, index));
        }

        String columnName(int number) {
            return definition.column(number).name();
        }
    }

    /// A user's view.
    record View(SchemaDefinition schema, ViewDefinition definition) implements Defined {}

    /// A sequence.
    record Sequence(SchemaDefinition schema, SequenceDefinition definition) implements Defined {
        SequenceDefinition.Options options() {
            return definition.options();
        }
    }

    /// An index.
    record Index(Table table, IndexDefinition definition) implements RelationInfo {
        PartTraits traits() {
            return table.definition().traits().of(oid());
        }

        /// Those of the key, then the columns of INCLUDE.
        List<IndexDefinition.Part> allParts() {
            if (traits().columns().isEmpty()) return definition.parts();
            return Stream.concat(
                            definition.parts().stream(),
                            traits().columns().stream().map(IndexDefinition.Part::ascending))
                    .toList();
        }

        @Override
        public SchemaDefinition schema() {
            return table.schema();
        }

        @Override
        public int oid() {
            return definition.oid();
        }

        @Override
        public String name() {
            return definition.name();
        }

        @Override
        public Kind kind() {
            return Kind.INDEX;
        }
    }
}
