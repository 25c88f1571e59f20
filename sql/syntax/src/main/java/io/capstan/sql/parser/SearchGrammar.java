package io.capstan.sql.parser;

import io.capstan.sql.syntax.ObjectName;
import io.capstan.sql.syntax.QualifiedName;
import io.capstan.sql.syntax.SchemaObjectKind;
import io.capstan.sql.syntax.SearchDdl;
import io.capstan.sql.syntax.SearchDdl.Action;
import java.util.List;

/// CREATE and ALTER TEXT SEARCH.
final class SearchGrammar {
    private SearchGrammar() {}

    /// At `TEXT SEARCH`.
    static SearchDdl create(Tokens in) {
        SchemaObjectKind kind = SchemaObjectGrammar.kind(in);
        if (kind == null) throw in.syntaxError();
        return new SearchDdl.Create(kind, NameGrammar.qualified(in), parameters(in));
    }

    static SearchDdl alterDictionary(Tokens in, ObjectName name) {
        return new SearchDdl.AlterDictionary(name, parameters(in));
    }

    static SearchDdl alterConfiguration(Tokens in, ObjectName name) {
        String verb = in.expectAny("add", "alter", "drop");
        in.expect("mapping");
        if (verb.equals("drop")) {
            Action action = ObjectGrammar.ifExists(in) ? Action.DROP_IF_EXISTS : Action.DROP;
            return new SearchDdl.AlterMapping(name, action, tokens(in), List.of());
        }
        List<String> tokens = verb.equals("alter") && in.at("replace") ? List.of() : tokens(in);
        if (verb.equals("alter") && in.accept("replace")) {
            QualifiedName old = NameGrammar.qualified(in);
            in.expect("with");
            return new SearchDdl.AlterMapping(
                    name, Action.REPLACE, tokens, List.of(old, NameGrammar.qualified(in)));
        }
        in.expect("with");
        return new SearchDdl.AlterMapping(
                name,
                verb.equals("add") ? Action.ADD : Action.SET,
                tokens,
                in.list(NameGrammar::qualified));
    }

    private static List<String> tokens(Tokens in) {
        in.expect("for");
        return in.list(NameGrammar::name);
    }

    private static List<SearchDdl.Parameter> parameters(Tokens in) {
        return in.parenthesized(_ -> in.list(SearchGrammar::parameter));
    }

    private static SearchDdl.Parameter parameter(Tokens in) {
        String name = NameGrammar.label(in);
        if (!in.accept("=")) return new SearchDdl.Parameter(name, null, null, false);
        if (!in.current().isLabel()) {
            boolean isNumber = !in.at(Token.Kind.STRING);
            String text = OptionGrammar.optionalValue(in);
            if (text == null) throw in.syntaxError();
            return new SearchDdl.Parameter(name, null, text, isNumber);
        }
        int position = in.position();
        return new SearchDdl.Parameter(
                name,
                NameGrammar.fromParts(
                        in.listAfter(NameGrammar.label(in), ".", NameGrammar::label), position),
                null,
                false);
    }
}
