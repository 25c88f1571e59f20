package io.capstan.sql.parser;

import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.syntax.Ddl;
import io.capstan.sql.syntax.MaterializedViewDdl;
import io.capstan.sql.syntax.Option;
import io.capstan.sql.syntax.QualifiedName;
import io.capstan.sql.syntax.Query;
import io.capstan.sql.syntax.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/// The statements that create views and refresh materialized ones.
final class ViewGrammar {
    private ViewGrammar() {}

    static Statement create(Tokens in, boolean orReplace, Ddl.Persistence persistence) {
        boolean recursive = in.accept("recursive");
        in.expect("view");
        QualifiedName name = TableGrammar.viewName(in, persistence);
        if (recursive && !in.at("(")) throw in.syntaxError();
        List<String> columns = NameGrammar.optionalColumns(in);
        List<Option> options = new ArrayList<>(OptionGrammar.with(in));
        in.expect("as");
        Token first = in.current();
        Query query = QueryGrammar.query(in);
        String text = in.textSince(first);
        int position = in.position();
        if (in.accept("with")) {
            String level = in.accept("cascaded") || !in.accept("local") ? "cascaded" : "local";
            in.expect("check", "option");
            if (recursive)
                throw new SqlException(
                                SqlState.FEATURE_NOT_SUPPORTED,
                                "WITH CHECK OPTION not supported on recursive views")
                        .at(position);
            options.add(OptionGrammar.option("check_option", level, position));
        }
        if (recursive) {
            text = recursiveQuery(name.name(), columns, text);
            query = Parser.parseQuery(text);
        }
        return new Ddl.CreateView(name, orReplace, columns, List.copyOf(options), query, text);
    }

    static Statement createMaterialized(Tokens in, Ddl.Persistence persistence) {
        if (persistence == Ddl.Persistence.UNLOGGED)
            throw new SqlException(
                    SqlState.FEATURE_NOT_SUPPORTED, "materialized views cannot be unlogged");
        if (persistence != Ddl.Persistence.PERMANENT) throw in.syntaxError();
        in.expect("materialized", "view");
        boolean ifNotExists = ObjectGrammar.ifNotExists(in);
        QualifiedName name = NameGrammar.qualified(in);
        List<String> columns = NameGrammar.optionalColumns(in);
        if (in.accept("using")) TableGrammar.heap(in);
        List<Option> options = OptionGrammar.with(in);
        if (in.accept("tablespace")) TableGrammar.defaultTablespace(in);
        in.expect("as");
        Token first = in.current();
        Query query = QueryGrammar.query(in);
        String text = in.textSince(first);
        return new MaterializedViewDdl.Create(
                new Ddl.CreateTableAs(
                        name,
                        ifNotExists,
                        persistence,
                        columns,
                        options,
                        query,
                        TableGrammar.withData(in),
                        null),
                text);
    }

    static Statement refresh(Tokens in) {
        in.expect("refresh", "materialized", "view");
        boolean concurrently = in.accept("concurrently");
        return new MaterializedViewDdl.Refresh(
                NameGrammar.qualified(in), concurrently, TableGrammar.withData(in));
    }

    private static String recursiveQuery(String name, List<String> columns, String query) {
        String table = Identifiers.quote(name);
        String list = columns.stream().map(Identifiers::quote).collect(Collectors.joining(", "));
        return "WITH RECURSIVE "
                + table
                + "("
                + list
                + ") AS ("
                + query
                + ") SELECT "
                + list
                + " FROM "
                + table;
    }
}
