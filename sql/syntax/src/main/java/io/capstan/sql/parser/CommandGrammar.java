package io.capstan.sql.parser;

import io.capstan.sql.syntax.Command;
import io.capstan.sql.syntax.Ddl;
import io.capstan.sql.syntax.MaterializedViewDdl;
import io.capstan.sql.syntax.Option;
import io.capstan.sql.syntax.QualifiedName;
import io.capstan.sql.syntax.Statement;
import io.capstan.sql.syntax.TuningDdl;
import io.capstan.sql.syntax.TypeName;
import java.util.List;

/// Prepared statements, DISCARD, EXPLAIN, VACUUM and ANALYZE.
final class CommandGrammar {
    private CommandGrammar() {}

    static Statement discard(Tokens in) {
        in.expect("discard");
        return new Command.Discard(
                in.accept("temporary")
                        ? Command.DiscardTarget.TEMP
                        : in.expectConstant(Command.DiscardTarget.class));
    }

    static Statement prepare(Tokens in) {
        in.expect("prepare");
        if (in.following().kind() == Token.Kind.STRING) {
            in.refuse("transaction", "PREPARE TRANSACTION");
        }
        String name = NameGrammar.name(in);
        List<TypeName> types = in.optionalList(TypeGrammar::type);
        in.expect("as");
        return new Command.Prepare(name, types, DmlGrammar.queryOrDml(in));
    }

    static Statement execute(Tokens in) {
        in.expect("execute");
        return new Command.Execute(
                NameGrammar.name(in), in.optionalList(ExpressionGrammar::expression));
    }

    static Statement deallocate(Tokens in) {
        in.expect("deallocate");
        if (in.following().isLabel()) {
            in.accept("prepare");
        }
        return new Command.Deallocate(in.accept("all") ? null : NameGrammar.name(in));
    }

    static Statement explain(Tokens in) {
        in.expect("explain");
        boolean hasList =
                in.at("(")
                        && !List.of("(", "select", "values", "table", "with")
                                .contains(in.following().syntax());
        List<Option> options =
                hasList
                        ? in.parenthesizedList(OptionGrammar::utilityOption)
                        : OptionGrammar.flags(in, "analyze", "verbose");
        if (in.at("declare")) return new Command.Explain(CursorGrammar.declare(in), options);
        if (in.at("create")) {
            Statement create = CreateGrammar.create(in);
            if (create instanceof Ddl.CreateTableAs || create instanceof MaterializedViewDdl.Create)
                return new Command.Explain(create, options);
            throw in.syntaxError();
        }
        in.refuseAny("EXPLAIN", "refresh");
        return new Command.Explain(
                in.at("execute") ? execute(in) : DmlGrammar.queryOrDml(in), options);
    }

    static Statement vacuum(Tokens in) {
        in.expect("vacuum");
        List<Option> options = options(in, "full", "freeze", "verbose", "analyze");
        return new Command.Vacuum(tables(in), options);
    }

    static Statement analyze(Tokens in) {
        in.expectAny("analyze", "analyse");
        List<Option> options = options(in, "verbose");
        return new Command.Analyze(tables(in), options);
    }

    private static List<Option> options(Tokens in, String... flags) {
        return in.at("(")
                ? in.parenthesizedList(OptionGrammar::utilityOption)
                : OptionGrammar.flags(in, flags);
    }

    private static List<Command.AnalyzedTable> tables(Tokens in) {
        return in.atStatementEnd()
                ? List.of()
                : in.list(_ ->
                        new Command.AnalyzedTable(
                                NameGrammar.qualified(in), NameGrammar.optionalColumns(in)));
    }

    static Statement checkpoint(Tokens in) {
        in.expect("checkpoint");
        return new Command.Checkpoint();
    }

    static Statement cluster(Tokens in) {
        in.expect("cluster");
        for (Option option : options(in, "verbose"))
            if (!option.name().equals("verbose"))
                throw Tokens.error(
                        "unrecognized CLUSTER option \"" + option.name() + '"', option.position());
        if (in.atStatementEnd()) return new TuningDdl.Cluster(null, null);
        QualifiedName name = NameGrammar.qualified(in);
        if (name.schema() == null && in.accept("on"))
            return new TuningDdl.Cluster(NameGrammar.qualified(in), name.name());
        return new TuningDdl.Cluster(name, in.accept("using") ? NameGrammar.name(in) : null);
    }
}
