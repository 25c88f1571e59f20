package io.capstan.sql.ddl;

import io.capstan.sql.binder.Clause;
import io.capstan.sql.binder.TypeResolver;
import io.capstan.sql.error.Notice;
import io.capstan.sql.error.SqlErrors;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.schema.CatalogEntry;
import io.capstan.sql.schema.CollationDefinition;
import io.capstan.sql.schema.SqlCatalog;
import io.capstan.sql.schema.TableDefinition;
import io.capstan.sql.syntax.CollationDdl;
import io.capstan.sql.syntax.Expr;
import io.capstan.sql.syntax.IndexElement;
import io.capstan.sql.syntax.Option;
import io.capstan.sql.syntax.QualifiedName;
import io.capstan.sql.type.BuiltInCollation;
import io.capstan.sql.type.Collation;
import io.capstan.sql.type.SqlType;
import io.capstan.sql.type.TextFormat;
import io.capstan.sql.type.TypeContext;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/// Creates collations.
record Collations(SchemaEdit edit) {
    private static final List<String> OPTIONS =
            List.of(
                    "from",
                    "locale",
                    "lc_collate",
                    "lc_ctype",
                    "provider",
                    "deterministic",
                    "version");

    void run(CollationDdl statement) {
        switch (statement) {
            case CollationDdl.CreateCollation create -> create(create);
            case CollationDdl.RefreshVersion(QualifiedName name) -> {
                var _ = TypeResolver.collation(name, edit.context().names());
                edit.notice(Notice.of("version has not changed"));
            }
        }
    }

    private void create(CollationDdl.CreateCollation create) {
        int schemaOid = edit.schemaFor(create.name());
        Map<String, String> options = options(create.options());
        QualifiedName from =
                options.containsKey("from")
                        ? QualifiedName.of(options.get("from"), 0)
                        : create.from();
        CollationDefinition rules = from == null ? defined(options) : copied(from);
        String name = create.name().name();
        if (!edit.catalog().named(CollationDefinition.class, schemaOid, name).isEmpty()) {
            String encoding =
                    rules.provider() == 'i' || from != null ? "" : " for encoding \"UTF8\"";
            edit.failUnless(
                    create.ifNotExists(),
                    SqlErrors.of(
                            SqlState.DUPLICATE_OBJECT,
                            "collation \"%s\"%s already exists",
                            name,
                            encoding));
            return;
        }
        edit.put(
                new CollationDefinition(
                        edit.newId(),
                        schemaOid,
                        name,
                        rules.provider(),
                        rules.locale(),
                        rules.characterLocale(),
                        rules.isDeterministic()));
    }

    private static Map<String, String> options(List<Option> written) {
        Map<String, String> options = new TreeMap<>();
        for (Option option : written) {
            if (!OPTIONS.contains(option.name()))
                throw SqlErrors.of(
                                SqlState.SYNTAX_ERROR,
                                "collation attribute \"%s\" not recognized",
                                option.name())
                        .at(option.position());
            if (options.put(option.name(), Objects.requireNonNullElse(option.value(), "true"))
                    != null) throw conflicting().at(option.position());
        }
        if (options.containsKey("locale")
                && (options.containsKey("lc_collate") || options.containsKey("lc_ctype")))
            throw conflicting()
                    .withDetail("LOCALE cannot be specified together with LC_COLLATE or LC_CTYPE.");
        if (options.containsKey("from") && options.size() > 1)
            throw conflicting()
                    .withDetail("FROM cannot be specified together with any other options.");
        return options;
    }

    /// The result has no oid and no name yet.
    private static CollationDefinition defined(Map<String, String> options) {
        String provider = options.getOrDefault("provider", "libc");
        boolean isIcu = provider.equalsIgnoreCase("icu");
        if (!isIcu && !provider.equalsIgnoreCase("libc"))
            throw SqlErrors.of(
                    SqlState.INVALID_OBJECT_DEFINITION,
                    "unrecognized collation provider: %s",
                    provider);
        String locale = required(options, isIcu ? "locale" : "lc_collate");
        String characters = isIcu ? locale : required(options, "lc_ctype");
        boolean deterministic =
                (Boolean)
                        TextFormat.parse(
                                SqlType.BOOL,
                                options.getOrDefault("deterministic", "true"),
                                TypeContext.UTC);
        if (!deterministic && !isIcu)
            throw new SqlException(
                    SqlState.FEATURE_NOT_SUPPORTED,
                    "nondeterministic collations not supported with this provider");
        char code = isIcu ? 'i' : 'c';
        for (String each : List.of(locale, characters)) {
            var _ = BuiltInCollation.rules(code, each);
        }
        return new CollationDefinition(0, 0, "", code, locale, characters, deterministic);
    }

    private CollationDefinition copied(QualifiedName from) {
        int oid = TypeResolver.collation(from, edit.context().names()).oid();
        if (oid == Collation.DEFAULT_OID)
            throw new SqlException(
                    SqlState.INVALID_OBJECT_DEFINITION, "collation \"default\" cannot be copied");
        return edit.catalog()
                .object(CollationDefinition.class, oid)
                .orElseGet(() -> {
                    BuiltInCollation original =
                            BuiltInCollation.find(each -> each.oid() == oid).orElseThrow();
                    return new CollationDefinition(
                            0,
                            0,
                            "",
                            original.provider(),
                            original.locale(),
                            original.locale(),
                            true);
                });
    }

    private static String required(Map<String, String> options, String name) {
        String value = options.getOrDefault("locale", options.get(name));
        if (value != null) return value;
        throw SqlErrors.of(
                SqlState.INVALID_OBJECT_DEFINITION, "parameter \"%s\" must be specified", name);
    }

    private static SqlException conflicting() {
        return new SqlException(SqlState.SYNTAX_ERROR, "conflicting or redundant options");
    }

    /// The key of an index or of partitions, with its COLLATE if that changes the order.
    static Expr keyOf(IndexElement element, TableExpressions expressions, Clause clause) {
        Expr plain = element.key().expr();
        QualifiedName collation = element.collation();
        if (collation == null) return plain;
        var collated = new Expr.Collate(plain, collation, SqlException.NO_POSITION);
        if (Collation.areAlike(
                expressions.scope().value(plain, clause).type(),
                expressions.scope().value(collated, clause).type())) return plain;
        expressions.requireNewFormats();
        return collated;
    }

    /// Until the cluster can store collations, a column forgets one that changes no order.
    static SqlType storable(SchemaEdit edit, SqlType type) {
        Collation collation = type.collation();
        return collation != null && collation.isByCodePoints() && !edit.allowsNewFormats()
                ? type.withCollation(null)
                : type;
    }

    /// Queries take a column of text without a collation to have the database's, so its keys must
    /// have that too.
    static CatalogEntry withDefault(CatalogEntry entry, SqlCatalog catalog) {
        Collation collation = catalog.types().defaultCollation();
        if (collation == null || !(entry instanceof TableDefinition table)) return entry;
        return table.withColumns(
                table.columns().stream()
                        .map(column -> column.withType(column.type().orCollation(collation)))
                        .toList());
    }
}
