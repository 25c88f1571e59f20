package io.capstan.sql.parser;

import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.syntax.Command;
import io.capstan.sql.syntax.Dml;
import io.capstan.sql.syntax.Option;
import io.capstan.sql.syntax.QualifiedName;
import io.capstan.sql.syntax.Statement;
import java.util.ArrayList;
import java.util.List;

/// COPY between the client and a table or query. The server's files are not accessible.
final class CopyGrammar {
    private CopyGrammar() {}

    static Statement copy(Tokens in) {
        in.expect("copy");
        if (in.at("(")) {
            Statement source = in.parenthesized(DmlGrammar::queryOrDml);
            in.expect("to");
            if (source instanceof Dml.Merge)
                throw new SqlException(
                        SqlState.FEATURE_NOT_SUPPORTED, "MERGE not supported in COPY");
            return new Command.CopyTo(source, clientAndOptions(in));
        }
        List<Option> options = new ArrayList<>();
        if (in.at("binary")) {
            options.add(keywordOption(in));
        }
        QualifiedName table = NameGrammar.qualified(in);
        List<String> columns = NameGrammar.optionalColumns(in);
        boolean from = in.expectAny("from", "to").equals("from");
        options.addAll(clientAndOptions(in));
        if (!from && in.at("where"))
            throw Tokens.error("WHERE clause not allowed with COPY TO", in.position());
        return from
                ? new Command.CopyFrom(
                        table, columns, List.copyOf(options), ExpressionGrammar.after(in, "where"))
                : new Command.CopyTableTo(table, columns, List.copyOf(options));
    }

    private static List<Option> clientAndOptions(Tokens in) {
        if (in.at("program") || in.at(Token.Kind.STRING)) {
            throw in.unsupported("COPY with a file or program on the server");
        }
        in.expectAny("stdin", "stdout");
        in.refuseAny("COPY ...", "using", "delimiters");
        in.accept("with");
        if (in.at("(")) {
            return in.parenthesizedList(CopyGrammar::listOption);
        }
        List<Option> options = new ArrayList<>();
        while (!in.atStatementEnd() && !in.at("where")) {
            in.add(options, keywordOption(in));
        }
        return List.copyOf(options);
    }

    private static Option listOption(Tokens in) {
        int position = in.position();
        String name = NameGrammar.label(in);
        if (in.at("(")) {
            return new Option(name, null, in.parenthesizedList(CopyGrammar::column), position);
        }
        return OptionGrammar.option(
                name, in.accept("*") ? "*" : OptionGrammar.optionalValue(in), position);
    }

    private static String column(Tokens in) {
        if (LiteralGrammar.atSignedNumber(in)) {
            throw in.syntaxError();
        }
        return LiteralGrammar.settingValue(in);
    }

    private static Option keywordOption(Tokens in) {
        int position = in.position();
        String word =
                in.expectAny(
                        "binary",
                        "csv",
                        "freeze",
                        "header",
                        "force",
                        "encoding",
                        "delimiter",
                        "null",
                        "quote",
                        "escape");
        return switch (word) {
            case "binary", "csv" -> OptionGrammar.option("format", word, position);
            case "freeze", "header" -> OptionGrammar.option(word, null, position);
            case "force" -> forceOption(in, position);
            case "encoding" -> OptionGrammar.option(word, LiteralGrammar.string(in), position);
            default -> {
                in.accept("as");
                yield OptionGrammar.option(word, LiteralGrammar.string(in), position);
            }
        };
    }

    private static Option forceOption(Tokens in, int position) {
        if (in.accept("quote", "*")) {
            return OptionGrammar.option("force_quote", "*", position);
        }
        String name = in.acceptPhrase("not", "null") ? "not_null" : in.expectAny("quote", "null");
        return new Option("force_" + name, null, in.list(NameGrammar::name), position);
    }
}
