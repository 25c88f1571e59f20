package io.capstan.sql.ddl;

import io.capstan.sql.binder.Clause;
import io.capstan.sql.binder.RowExpression;
import io.capstan.sql.binder.StatementBinder;
import io.capstan.sql.binder.TypeResolver;
import io.capstan.sql.error.SqlErrors;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.parser.TypeText;
import io.capstan.sql.relation.Column;
import io.capstan.sql.relation.RowCursor;
import io.capstan.sql.schema.CheckConstraint;
import io.capstan.sql.schema.DomainDefinition;
import io.capstan.sql.schema.SqlCatalog;
import io.capstan.sql.schema.StoredExpression;
import io.capstan.sql.schema.TableColumn;
import io.capstan.sql.schema.TableDefinition;
import io.capstan.sql.syntax.Expr;
import io.capstan.sql.syntax.QualifiedName;
import io.capstan.sql.syntax.TypeDdl;
import io.capstan.sql.table.available.AvailableWrites;
import io.capstan.sql.table.write.DomainConstraints;
import io.capstan.sql.type.DomainType;
import io.capstan.sql.type.LargeValue;
import io.capstan.sql.type.SqlType;
import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Creates and changes domains. A new constraint is checked against all stored values, while the
/// writers of their tables wait.
record DomainChanges(SchemaEdit edit) {
    void create(TypeDdl.CreateDomain create) {
        int schemaOid = new TypeStatements(edit).schemaFor(create.name());
        SqlType base =
                TypeResolver.resolve(create.base(), create.collation(), edit.context().names());
        if (!base.isStorable())
            throw SqlErrors.of(
                    SqlState.DATATYPE_MISMATCH,
                    "\"%s\" is not a valid base type for a domain",
                    create.base().name());
        TypeRules.requireLinkable(base);
        StoredExpression inherited =
                edit.catalog()
                        .object(DomainDefinition.class, base.oid())
                        .map(DomainDefinition::defaultValue)
                        .orElse(null);
        var domain =
                new DomainDefinition(
                        edit.newId(),
                        edit.newId(),
                        schemaOid,
                        create.name().name(),
                        base,
                        false,
                        inherited,
                        List.of());
        for (TypeDdl.DomainChange clause : create.clauses()) domain = changed(domain, clause);
        edit.put(domain);
    }

    void alter(TypeDdl.AlterDomain alter) {
        DomainDefinition old = require(alter.name());
        DomainDefinition domain = changed(old, alter.change());
        edit.put(domain);
        switch (alter.change()) {
            case TypeDdl.SetNotNull(boolean notNull) when notNull && !old.notNull() ->
                    validate(domain, Objects::isNull, SqlState.NOT_NULL_VIOLATION, "null values");
            case TypeDdl.AddCheck add when add.notValid() ->
                    tablesUsing(domain).forEach(this::outdateWriters);
            case TypeDdl.AddCheck _ -> validate(domain, domain.checks().getLast());
            case TypeDdl.ValidateCheck(String name) -> validate(domain, requireCheck(domain, name));
            default -> {}
        }
    }

    void comment(TypeDdl.CommentOnCheck comment) {
        DomainDefinition domain = require(comment.name());
        CheckConstraint check =
                domain.check(comment.check())
                        .orElseThrow(() -> undefinedFor(domain, comment.check()));
        new Comments(edit).replace(check.oid(), 0, comment.text());
    }

    private DomainDefinition changed(DomainDefinition domain, TypeDdl.DomainChange change) {
        return switch (change) {
            case TypeDdl.SetDefault set -> domain.withDefault(defaultValue(domain, set.value()));
            case TypeDdl.SetNotNull(boolean notNull) -> domain.withNotNull(notNull);
            case TypeDdl.AddCheck add -> domain.with(newCheck(domain, add));
            case TypeDdl.DropCheck(String name, boolean ifExists) -> {
                if (domain.check(name).isEmpty())
                    edit.failUnless(ifExists, undefined(domain, name));
                yield domain.with(
                        domain.checks().stream()
                                .filter(check -> !check.name().equals(name))
                                .toList());
            }
            case TypeDdl.RenameCheck(String name, String newName) -> {
                CheckConstraint check =
                        domain.check(name).orElseThrow(() -> undefinedFor(domain, name));
                if (domain.check(newName).isPresent())
                    throw SqlErrors.of(
                            SqlState.DUPLICATE_OBJECT,
                            "constraint \"%s\" for domain %s already exists",
                            newName,
                            domain.name());
                yield domain.with(check.withName(newName));
            }
            case TypeDdl.ValidateCheck(String name) -> {
                CheckConstraint check = requireCheck(domain, name);
                yield domain.with(new CheckConstraint(check.oid(), name, check.condition(), true));
            }
        };
    }

    private @Nullable StoredExpression defaultValue(DomainDefinition domain, @Nullable Expr value) {
        if (value == null || value instanceof Expr.NullLiteral) return null;
        StatementBinder binder = StatementBinder.forDefinitions(edit.context().names());
        RowExpression bound =
                binder.emptyScope()
                        .assignment(
                                value,
                                new Column(domain.name(), domain.base(), 0),
                                Clause.COLUMN_DEFAULT);
        return stored(bound.sql(), binder, domain);
    }

    private CheckConstraint newCheck(DomainDefinition domain, TypeDdl.AddCheck add) {
        String name =
                add.name() != null
                        ? add.name()
                        : GeneratedNames.choose(
                                domain.name(),
                                List.of(),
                                "check",
                                taken -> domain.check(taken).isPresent());
        if (domain.check(name).isPresent())
            throw SqlErrors.of(
                    SqlState.DUPLICATE_OBJECT,
                    "constraint \"%s\" for domain \"%s\" already exists",
                    name,
                    domain.name());
        StatementBinder binder = StatementBinder.forDefinitions(edit.context().names());
        String sql =
                DomainConstraints.scope(binder, domain)
                        .condition(add.condition(), Clause.CHECK)
                        .sql();
        return new CheckConstraint(
                edit.newId(),
                name,
                stored(TypeText.withValueKeyword(sql), binder, domain),
                !add.notValid());
    }

    /// See [DomainDefinition#dependencies].
    private StoredExpression stored(String sql, StatementBinder binder, DomainDefinition domain) {
        edit.access().requireReachable(binder.namedRoutines());
        return new NewTexts(edit)
                .expression(
                        sql,
                        binder.usedObjects().stream()
                                .filter(oid ->
                                        oid >= SqlCatalog.FIRST_USER_OID && oid != domain.oid())
                                .toList(),
                        binder.usedObjects());
    }

    private void validate(DomainDefinition domain, CheckConstraint check) {
        validate(
                domain,
                DomainConstraints.violationOf(domain, check, edit.context()),
                SqlState.CHECK_VIOLATION,
                "values that violate the new constraint");
    }

    private void validate(
            DomainDefinition domain,
            Predicate<@Nullable Object> violates,
            SqlState state,
            String what) {
        for (TableDefinition table : tablesUsing(domain)) {
            List<TableColumn> columns =
                    table.columns().stream()
                            .filter(column -> TypeRules.uses(column.type(), domain.oid()))
                            .toList();
            for (TableColumn column : columns) {
                if (!isBasedOn(column.type(), domain))
                    throw TypeRules.inUse("type", domain.name(), table, column);
            }
            boolean isCopied = table.hasCells() && !edit.change().hasCreated(table.storage().id());
            if (isCopied) {
                edit.requireRightToChange(table);
                AvailableWrites.of(edit.context().transaction()).stopped().stop(table);
            } else edit.change().excludeWriters(table);
            RowCursor rows = edit.context().writable(table).stored().scanAll(edit.context());
            for (@Nullable Object[] row = rows.next(); row != null; row = rows.next()) {
                edit.context().functions().checkInterrupt();
                for (TableColumn column : columns) {
                    if (violates.test(LargeValue.load(row[table.position(column.number())])))
                        throw SqlErrors.of(
                                        state,
                                        "column \"%s\" of table \"%s\" contains %s",
                                        column.name(),
                                        table.name(),
                                        what)
                                .withTable(
                                        edit.catalog().schema(table.schemaOid()).name(),
                                        table.name())
                                .withColumn(column.name());
                }
            }
            if (isCopied) copy(table, columns.getFirst().number());
            else outdateWriters(table);
        }
    }

    /// Only a new keyspace keeps out the writes to an available table that were made under the old
    /// constraints.
    private void copy(TableDefinition table, int column) {
        new StorageUpdate(
                        edit,
                        new StorageUpdate.Recomputation(
                                table.oid(),
                                column,
                                row -> LargeValue.load(row[table.position(column)])))
                .run();
    }

    /// A table that has changed gets a new version, so no writer commits under the old constraints.
    private void outdateWriters(TableDefinition table) {
        if (!table.storage().isTemporary())
            edit.putUnchecked(table.withVersion(table.version() + 1));
    }

    private List<TableDefinition> tablesUsing(DomainDefinition domain) {
        return edit.catalog().tables().stream()
                .filter(table ->
                        table.columns().stream()
                                .anyMatch(column -> TypeRules.uses(column.type(), domain.oid())))
                .toList();
    }

    private static boolean isBasedOn(SqlType type, DomainDefinition domain) {
        DomainType own = type.domain();
        return own != null
                && !type.isArray()
                && (type.oid() == domain.oid() || isBasedOn(own.base(), domain));
    }

    private DomainDefinition require(QualifiedName name) {
        return new TypeStatements(edit).require(name, DomainDefinition.class, "a domain");
    }

    private static CheckConstraint requireCheck(DomainDefinition domain, String name) {
        return domain.check(name).orElseThrow(() -> undefined(domain, name));
    }

    private static SqlException undefined(DomainDefinition domain, String name) {
        return SqlErrors.of(
                SqlState.UNDEFINED_OBJECT,
                "constraint \"%s\" of domain \"%s\" does not exist",
                name,
                domain.name());
    }

    private static SqlException undefinedFor(DomainDefinition domain, String name) {
        return SqlErrors.of(
                SqlState.UNDEFINED_OBJECT,
                "constraint \"%s\" for domain %s does not exist",
                name,
                domain.name());
    }
}
