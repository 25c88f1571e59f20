package io.capstan.sql.parser;

import io.capstan.sql.syntax.AccessDdl;
import io.capstan.sql.syntax.AlterAction;
import io.capstan.sql.syntax.AlterTables;
import io.capstan.sql.syntax.Ddl;
import io.capstan.sql.syntax.Ddl.ObjectKind;
import io.capstan.sql.syntax.ObjectDdl;
import io.capstan.sql.syntax.QualifiedName;
import io.capstan.sql.syntax.RoleName;
import io.capstan.sql.syntax.SequenceOption;
import io.capstan.sql.syntax.Statement;
import io.capstan.sql.syntax.TypeName;
import java.util.ArrayList;
import java.util.List;

/// ALTER TABLE, ALTER SEQUENCE, and RENAME TO for every kind of object.
final class AlterGrammar {
    private AlterGrammar() {}

    static Statement alter(Tokens in) {
        in.expect("alter");
        if (in.accept("tables")) return tables(in);
        Statement object = SchemaObjectGrammar.alter(in);
        if (object != null) return object;
        ObjectKind kind = ObjectGrammar.kind(in, "ALTER");
        in.refuse("all", "TABLESPACE");
        boolean ifExists = ObjectGrammar.isRelation(kind) && ObjectGrammar.ifExists(in);
        QualifiedName name =
                kind == ObjectKind.TABLE ? NameGrammar.table(in) : ObjectGrammar.name(in, kind);
        if (in.accept("rename", "to")) {
            return new Ddl.Rename(kind, name, ifExists, NameGrammar.name(in));
        }
        if (ObjectGrammar.isRelation(kind)
                && kind != ObjectKind.INDEX
                && in.accept("set", "schema")) {
            return new ObjectDdl.MoveRelation(kind, name, ifExists, NameGrammar.name(in));
        }
        if (!ifExists && ShardGrammar.atSplit(in, kind)) {
            return ShardGrammar.split(in, kind, name);
        }
        if (kind != ObjectKind.TABLE && in.accept("owner", "to")) {
            RoleName owner = RoleGrammar.role(in);
            return ObjectGrammar.isRelation(kind)
                    ? new Ddl.AlterTable(
                            kind, name, ifExists, List.of(new AlterAction.SetOwner(owner)))
                    : new AccessDdl.SetOwner(kind, name.name(), owner);
        }
        if (kind == ObjectKind.DATABASE && in.atAny("set", "reset")) {
            return StoredSettingGrammar.ofDatabase(in, name.name());
        }
        AlterAction options = kind == ObjectKind.INDEX ? TuningGrammar.options(in) : null;
        if (kind == ObjectKind.INDEX && in.acceptPhrase("attach", "partition")) {
            options = new AlterAction.Attach(NameGrammar.qualified(in), null);
        }
        if (kind == ObjectKind.SEQUENCE) {
            options = TuningGrammar.logging(in);
        }
        if (options != null) {
            return new Ddl.AlterTable(kind, name, ifExists, List.of(options));
        }
        return switch (kind) {
            case TABLE, VIEW, MATERIALIZED_VIEW ->
                    new Ddl.AlterTable(
                            kind,
                            name,
                            ifExists,
                            in.accept("rename")
                                    ? List.of(rename(in))
                                    : in.list(_ -> action(in, name.name())));
            case SEQUENCE -> {
                in.refuseAny(
                        "ALTER SEQUENCE ...",
                        "owner",
                        "set",
                        "reset",
                        "rename",
                        "add",
                        "drop",
                        "alter");
                yield new Ddl.AlterSequence(name, ifExists, SequenceGrammar.options(in));
            }
            case DATABASE ->
                    throw in.unsupported("ALTER DATABASE other than RENAME TO, SET and RESET");
            case INDEX, SCHEMA -> throw in.unsupported("ALTER " + kind + " other than RENAME TO");
        };
    }

    private static AlterTables tables(Tokens in) {
        String schema = in.acceptPhrase("in", "schema") ? NameGrammar.name(in) : null;
        List<AlterTables.Table> tables =
                schema != null
                        ? List.of()
                        : in.list(_ ->
                                new AlterTables.Table(
                                        NameGrammar.qualified(in), OptionGrammar.with(in)));
        if (!in.at("set")
                && schema == null
                && tables.stream().noneMatch(table -> table.options().isEmpty()))
            return new AlterTables(null, tables, List.of());
        in.expect("set");
        return new AlterTables(schema, tables, OptionGrammar.assignments(in));
    }

    private static AlterAction rename(Tokens in) {
        boolean constraint = !in.accept("column") && in.accept("constraint");
        String oldName = NameGrammar.name(in);
        in.expect("to");
        String newName = NameGrammar.name(in);
        return constraint
                ? new AlterAction.RenameConstraint(oldName, newName)
                : new AlterAction.RenameColumn(oldName, newName);
    }

    private static AlterAction action(Tokens in, String table) {
        AlterAction ofParent = PartitionGrammar.action(in);
        if (ofParent != null) {
            return ofParent;
        }
        if (in.accept("owner", "to")) {
            return new AlterAction.SetOwner(RoleGrammar.role(in));
        }
        if (in.accept("not")) {
            in.expect("of");
            return new AlterAction.SetTableType(null);
        }
        if (in.accept("of")) return new AlterAction.SetTableType(NameGrammar.qualified(in));
        AlterAction security = PolicyGrammar.action(in);
        if (security != null) {
            return security;
        }
        AlterAction tuning = TuningGrammar.ofTable(in);
        if (tuning != null) {
            return tuning;
        }
        in.refuseAny("ALTER TABLE ...", "disable", "enable", "force", "no", "options", "owner");
        return switch (in.expectAny("add", "drop", "alter", "validate", "set")) {
            case "validate" -> {
                in.expect("constraint");
                yield new AlterAction.ValidateConstraint(NameGrammar.name(in));
            }
            case "add" -> add(in, table);
            case "drop" -> drop(in);
            case "alter" -> alterColumn(in);
            default -> new AlterAction.SetOptions(OptionGrammar.assignments(in));
        };
    }

    private static AlterAction add(Tokens in, String table) {
        if (ConstraintGrammar.atTableConstraint(in)) {
            return ConstraintGrammar.ofTable(in);
        }
        in.accept("column");
        boolean ifNotExists = ObjectGrammar.ifNotExists(in);
        return new AlterAction.AddColumn(ColumnClauses.definition(in, table), ifNotExists);
    }

    private static AlterAction drop(Tokens in) {
        boolean constraint = !in.accept("column") && in.accept("constraint");
        boolean ifExists = ObjectGrammar.ifExists(in);
        String name = NameGrammar.name(in);
        boolean cascade = ObjectGrammar.cascade(in);
        return constraint
                ? new AlterAction.DropConstraint(name, ifExists, cascade)
                : new AlterAction.DropColumn(name, ifExists, cascade);
    }

    private static AlterAction alterColumn(Tokens in) {
        if (in.accept("constraint")) {
            String name = NameGrammar.name(in);
            return ConstraintAttributes.read(in, true).alter(name);
        }
        in.accept("column");
        if (in.at(Token.Kind.INTEGER)) {
            throw in.unsupported("ALTER COLUMN by number");
        }
        String column = NameGrammar.name(in);
        AlterAction tuning = TuningGrammar.ofColumn(in, column);
        if (tuning != null) {
            return tuning;
        }
        in.refuseAny("ALTER COLUMN ...", "options");
        if (atIdentityOption(in)) {
            return identityOptions(in, column);
        }
        return switch (in.expectAny("set", "drop", "add", "type")) {
            case "set" -> setProperty(in, column);
            case "drop" -> dropProperty(in, column);
            case "add" ->
                    new AlterAction.AddIdentity(
                            column, ColumnClauses.identity(in, ColumnClauses.generatedAlways(in)));
            default -> setType(in, column);
        };
    }

    private static boolean atIdentityOption(Tokens in) {
        return in.at("restart")
                || (in.at("set")
                        && in.following()
                                .syntax()
                                .matches(
                                        "generated|as|cache|cycle|increment|maxvalue|minvalue|no|per|start"));
    }

    private static AlterAction identityOptions(Tokens in, String column) {
        Boolean always = null;
        List<SequenceOption> options = new ArrayList<>();
        while (atIdentityOption(in)) {
            if (in.accept("set") && in.accept("generated")) {
                always = ColumnClauses.alwaysOrByDefault(in);
            } else {
                in.add(options, SequenceGrammar.option(in));
            }
        }
        return new AlterAction.SetIdentityOptions(column, always, List.copyOf(options));
    }

    private static AlterAction setProperty(Tokens in, String column) {
        if (in.accept("default")) {
            return new AlterAction.SetDefault(column, ExpressionGrammar.withText(in));
        }
        if (in.acceptPhrase("not", "null")) {
            return new AlterAction.SetNotNull(column, true);
        }

        in.expect("data", "type");
        return setType(in, column);
    }

    private static AlterAction dropProperty(Tokens in, String column) {
        if (in.accept("default")) {
            return new AlterAction.SetDefault(column, null);
        }
        if (in.acceptPhrase("not", "null")) {
            return new AlterAction.SetNotNull(column, false);
        }
        if (in.accept("expression")) {
            return new AlterAction.DropExpression(column, in.acceptPhrase("if", "exists"));
        }
        in.expect("identity");
        return new AlterAction.DropIdentity(column, in.acceptPhrase("if", "exists"));
    }

    private static AlterAction setType(Tokens in, String column) {
        TypeName type = TypeGrammar.type(in);
        QualifiedName collation = in.accept("collate") ? NameGrammar.qualified(in) : null;
        return new AlterAction.SetType(
                column, type, collation, ExpressionGrammar.after(in, "using"));
    }
}
