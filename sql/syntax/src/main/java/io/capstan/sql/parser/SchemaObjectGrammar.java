package io.capstan.sql.parser;

import io.capstan.sql.syntax.AccessDdl;
import io.capstan.sql.syntax.ObjectDdl;
import io.capstan.sql.syntax.ObjectName;
import io.capstan.sql.syntax.QualifiedName;
import io.capstan.sql.syntax.SchemaObjectKind;
import io.capstan.sql.syntax.Statement;
import io.capstan.sql.syntax.TypeName;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/// The statements about the kinds of [SchemaObjectKind]. Each method starts after the verb, and
/// returns null, having read nothing, if the statement is about another kind.
final class SchemaObjectGrammar {
    private SchemaObjectGrammar() {}

    /// After `CREATE [OR REPLACE]`.
    static @Nullable Statement create(Tokens in, boolean orReplace) {
        return switch (in.syntax()) {
            case "statistics" -> orReplace ? null : StatisticsGrammar.create(in);
            // Types and collations
            case "type" -> orReplace ? null : UserTypeGrammar.create(in);
            case "collation" -> orReplace ? null : CollationGrammar.create(in);
            case "domain" -> orReplace ? null : DomainGrammar.create(in);

            // Routines
            case "function", "procedure" -> RoutineGrammar.create(in, orReplace);
            case "aggregate" -> AggregateGrammar.aggregate(in, orReplace);
            case "operator" -> orReplace ? null : AggregateGrammar.operator(in);

            // Triggers and views
            case "trigger", "constraint" -> TriggerGrammar.create(in, orReplace);

            // Privileges
            case "policy" -> orReplace ? null : PolicyGrammar.create(in);

            // Text search
            case "text" -> orReplace ? null : SearchGrammar.create(in);

            // Others
            case "publication" -> orReplace ? null : PublicationGrammar.create(in);
            case "procedural", "language" -> language(in, orReplace);
            default -> null;
        };
    }

    /// Dumps of PostgreSQL 9.0 and before create PL/pgSQL, which has been an extension since.
    private static Statement language(Tokens in, boolean orReplace) {
        in.accept("procedural");
        in.expect("language");
        if (!NameGrammar.name(in).equals("plpgsql") || !in.atStatementEnd())
            throw in.unsupported("CREATE LANGUAGE");
        return new ObjectDdl.CreateExtension("plpgsql", orReplace, null, null);
    }

    /// After `CREATE EXTENSION`.
    static Statement extension(Tokens in) {
        boolean ifNotExists = ObjectGrammar.ifNotExists(in);
        String name = NameGrammar.name(in);
        String schema = null;
        String version = null;
        in.accept("with");
        while (!in.atStatementEnd()) {
            switch (in.expectAny("schema", "version", "cascade")) {
                case "schema" -> schema = NameGrammar.name(in);
                case "version" ->
                        version =
                                in.at(Token.Kind.STRING)
                                        ? LiteralGrammar.string(in)
                                        : NameGrammar.name(in);
                default -> {}
            }
        }
        return new ObjectDdl.CreateExtension(name, ifNotExists, schema, version);
    }

    /// The forms of ALTER that only one kind has, after the object's name.
    private static Statement alterKind(Tokens in, ObjectName name) {
        Statement statement =
                switch (name.kind()) {
                    case STATISTICS -> StatisticsGrammar.alter(in, name);
                    // Types and collations
                    case TYPE -> UserTypeGrammar.alter(in, name.name());
                    case COLLATION -> CollationGrammar.alter(in, name.name());
                    case DOMAIN -> DomainGrammar.alter(in, name.name());

                    // Routines
                    case FUNCTION, PROCEDURE, ROUTINE -> RoutineGrammar.alter(in, name);

                    // Triggers and views

                    // Privileges
                    case POLICY -> PolicyGrammar.alter(in, name);

                    // Text search
                    case TEXT_SEARCH_CONFIGURATION -> SearchGrammar.alterConfiguration(in, name);
                    case TEXT_SEARCH_DICTIONARY -> SearchGrammar.alterDictionary(in, name);

                    // Others
                    case PUBLICATION -> PublicationGrammar.alter(in, name);
                    default -> null;
                };
        if (statement == null) throw in.unsupported("this form of ALTER " + name.kind().keywords());
        return statement;
    }

    static @Nullable Statement alter(Tokens in) {
        SchemaObjectKind kind = kind(in);
        if (kind == null) return null;
        ObjectName name = name(in, kind);
        if (in.accept("rename", "to"))
            return new ObjectDdl.RenameObject(name, NameGrammar.name(in));
        if (name.relation() == null
                && kind != SchemaObjectKind.PUBLICATION
                && in.accept("set", "schema"))
            return new ObjectDdl.MoveObject(name, NameGrammar.name(in));
        if (name.relation() == null && in.accept("owner", "to"))
            return new AccessDdl.SetObjectOwner(name, RoleGrammar.role(in));
        return alterKind(in, name);
    }

    static @Nullable Statement drop(Tokens in) {
        SchemaObjectKind kind = kind(in);
        if (kind == null) return null;
        boolean ifExists = ObjectGrammar.ifExists(in);
        return new ObjectDdl.DropObjects(
                in.list(_ -> name(in, kind)), ifExists, ObjectGrammar.cascade(in));
    }

    /// After `COMMENT ON`.
    static @Nullable Statement comment(Tokens in) {
        SchemaObjectKind kind = kind(in);
        return kind == null
                ? null
                : new ObjectDdl.CommentOnObject(name(in, kind), ObjectGrammar.commentText(in));
    }

    static @Nullable SchemaObjectKind kind(Tokens in) {
        if (in.accept("text", "search")) {
            in.refuseAny("TEXT SEARCH", "parser", "template");
            return in.expectAny("configuration", "dictionary").equals("dictionary")
                    ? SchemaObjectKind.TEXT_SEARCH_DICTIONARY
                    : SchemaObjectKind.TEXT_SEARCH_CONFIGURATION;
        }
        for (SchemaObjectKind kind : SchemaObjectKind.values()) {
            if (kind != SchemaObjectKind.PROPERTY
                    && in.accept(kind.keywords().toLowerCase(Locale.ROOT))) return kind;
        }
        return null;
    }

    static ObjectName name(Tokens in, SchemaObjectKind kind) {
        if (kind == SchemaObjectKind.OPERATOR) return AggregateGrammar.existingOperator(in);
        int position = in.position();
        if (kind == SchemaObjectKind.PUBLICATION)
            return ObjectName.of(kind, QualifiedName.of(NameGrammar.name(in), position));
        return switch (kind.naming()) {
            case IN_SCHEMA, IN_DATABASE, NONE -> ObjectName.of(kind, NameGrammar.qualified(in));
            case ON_RELATION -> {
                QualifiedName name = QualifiedName.of(NameGrammar.name(in), position);
                in.expect("on");
                yield new ObjectName(kind, name, null, NameGrammar.qualified(in));
            }
            case WITH_ARGUMENTS -> {
                QualifiedName name =
                        NameGrammar.fromParts(
                                in.listAfter(NameGrammar.label(in), ".", NameGrammar::label),
                                position);
                yield new ObjectName(kind, name, in.at("(") ? inputTypes(in) : null, null);
            }
        };
    }

    private static List<TypeName> inputTypes(Tokens in) {
        in.expect("(");
        List<TypeName> types = new ArrayList<>();
        for (boolean more = !in.accept("*") && !in.at(")"); more; more = in.accept(",")) {
            boolean output = isOutput(in);
            if (atArgumentName(in)) in.next();
            output |= isOutput(in);
            TypeName type = TypeGrammar.type(in);
            if (!output) in.add(types, type);
        }
        in.expect(")");
        return types;
    }

    /// Reads the mode of an argument, if it has one.
    private static boolean isOutput(Tokens in) {
        if (in.accept("in", "out") || in.acceptAny("in", "inout", "variadic")) return false;
        return in.accept("out");
    }

    private static boolean atArgumentName(Tokens in) {
        return in.following().isLabel()
                && !in.atAny("national", "interval")
                && !List.of("precision", "varying", "with", "without", "array")
                        .contains(in.following().syntax());
    }
}
