package io.capstan.sql.relation;

import io.capstan.sql.error.SqlException;
import io.capstan.sql.function.FunctionCatalog;
import io.capstan.sql.function.UserRoutine;
import io.capstan.sql.syntax.Expr;
import io.capstan.sql.type.Collation;
import io.capstan.sql.type.SqlType;
import io.capstan.sql.type.TypeContext;
import io.capstan.sql.type.TypeKind;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// The names that a statement can use.
public interface Namespace {
    /// The relation in `schema`, or in the search path if `schema` is null.
    Optional<Relation> relation(@Nullable String schema, String name);

    /// The user's type or row type in `schema`, or in the search path if `schema` is null.
    default Optional<SqlType> type(@Nullable String schema, String name) {
        return Optional.empty();
    }

    /// The user's type that hides the built-in one, because its schema precedes `pg_catalog` in the
    /// search path, or because earlier releases left the name to users.
    default Optional<SqlType> typeBeforeBuiltIns(String name) {
        return Optional.empty();
    }

    /// The user's type that the call `xml(value)` casts to, where earlier releases left the name to
    /// users. Their stored texts have such a call without its schema.
    default Optional<SqlType> typeBeforeLaterCast(String name) {
        return Optional.empty();
    }

    /// The user's collation in `schema`, or in the search path if `schema` is null.
    default Optional<Collation> collation(@Nullable String schema, String name) {
        return Optional.empty();
    }

    FunctionCatalog functions();

    /// The type with the database's collation, if it is text without another.
    default SqlType collated(SqlType type) {
        return type.isCollatable() ? type.orCollation(functions().defaultCollation()) : type;
    }

    /// The user's routines of this name in `schema`, or in each schema of the search path that has
    /// any.
    default List<List<UserRoutine>> routines(@Nullable String schema, String name) {
        return List.of();
    }

    /// Those of [#routines] whose schemas precede `pg_catalog` in the search path.
    default List<List<UserRoutine>> routinesBeforeBuiltIns(String name) {
        return List.of();
    }

    /// The names for a text of the catalog, whose meaning the session must not change.
    default Namespace forStoredText(Bindings bindings) {
        return this;
    }

    /// Whether a name of three parts may start with `database`.
    default boolean isCurrentDatabase(String database) {
        return false;
    }

    /// The names as they were meant when the view was created.
    default Namespace forView(View view) {
        return this;
    }

    /// The view in whose query the names are, so that its owner's rights count; 0 for the user's
    /// own.
    default int viewOid() {
        return 0;
    }

    /// Whether the view has `security_barrier`.
    default boolean isBarrier(View view) {
        return false;
    }

    /// The relations as they were at this time, with the rows that they had.
    default Namespace asOf(Expr time) {
        throw SqlException.unsupported("AS OF SYSTEM TIME in a definition").at(time.position());
    }

    /// The number of the last column of a relation that `*` includes. In a view it stands only for
    /// the columns that existed when the view was created.
    default int lastKnownColumn(int relationOid) {
        return Integer.MAX_VALUE;
    }

    /// Empty where only expressions are bound, and no queries.
    default Optional<PlanningContext> planning() {
        return Optional.empty();
    }

    /// Used to check literals such as `'t'::regclass` while a statement is bound.
    TypeContext typeContext();

    /// An object of the catalog, with its schema.
    record NamedObject(int oid, String schema, String name) {}

    /// What a `regconfig` or `regdictionary` of this name is, unless it is built in.
    default Optional<NamedObject> searchObject(
            TypeKind kind, @Nullable String schema, String name) {
        return Optional.empty();
    }

    /// The names in which nothing hides a built-in object.
    default Namespace forStoredText() {
        return forStoredText(Bindings.NONE);
    }

    /// Whether they are those of a text of the catalog. Its author needed USAGE of the schemas of
    /// its routines, and those who run it do not.
    default boolean isForStoredText() {
        return false;
    }

    /// The names in the defaults of a routine's parameters.
    default Namespace forDefaults(int routineOid) {
        return this;
    }
}
