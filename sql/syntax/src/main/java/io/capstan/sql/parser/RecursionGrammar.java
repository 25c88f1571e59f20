package io.capstan.sql.parser;

import io.capstan.sql.syntax.Expr;
import io.capstan.sql.syntax.With;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// What only WITH RECURSIVE has: SEARCH, CYCLE, and queries that read later ones.
final class RecursionGrammar {
    private RecursionGrammar() {}

    private record Entry(With.CommonTable table, Set<String> reads) {}

    /// The list of queries, each after those that it reads, unless they read each other.
    static List<With.CommonTable> inOrderOfUse(Tokens in, Function<Tokens, With.CommonTable> rule) {
        List<Entry> left =
                new ArrayList<>(
                        in.list(_ -> {
                            int start = in.tablesRead().size();
                            return new Entry(
                                    rule.apply(in),
                                    new TreeSet<>(
                                            in.tablesRead()
                                                    .subList(start, in.tablesRead().size())));
                        }));
        List<With.CommonTable> ordered = new ArrayList<>();
        while (!left.isEmpty()) {
            int ready =
                    IntStream.range(0, left.size())
                            .filter(i -> readsNoOther(left.get(i), left))
                            .findFirst()
                            .orElse(0);
            ordered.add(left.remove(ready).table());
        }
        return List.copyOf(ordered);
    }

    private static boolean readsNoOther(Entry entry, List<Entry> others) {
        return others.stream()
                .map(other -> other.table().name())
                .noneMatch(
                        name -> !name.equals(entry.table().name()) && entry.reads().contains(name));
    }

    static With.@Nullable Search search(Tokens in) {
        int position = in.position();
        if (!in.accept("search")) return null;
        boolean depthFirst = in.expectAny("depth", "breadth").equals("depth");
        in.expect("first", "by");
        List<String> columns = in.list(NameGrammar::name);
        in.expect("set");
        return new With.Search(depthFirst, columns, NameGrammar.name(in), position);
    }

    static With.@Nullable Cycle cycle(Tokens in) {
        int position = in.position();
        if (!in.accept("cycle")) return null;
        List<String> columns = in.list(NameGrammar::name);
        in.expect("set");
        String mark = NameGrammar.name(in);
        Expr found = new Expr.BooleanLiteral(true, position);
        Expr otherwise = new Expr.BooleanLiteral(false, position);
        if (in.accept("to")) {
            found = ExpressionGrammar.expression(in);
            in.expect("default");
            otherwise = ExpressionGrammar.expression(in);
        }
        in.expect("using");
        return new With.Cycle(columns, mark, found, otherwise, NameGrammar.name(in), position);
    }
}
