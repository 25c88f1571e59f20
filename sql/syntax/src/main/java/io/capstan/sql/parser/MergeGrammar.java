package io.capstan.sql.parser;

import io.capstan.sql.syntax.Dml;
import io.capstan.sql.syntax.Expr;
import io.capstan.sql.syntax.FromItem;
import io.capstan.sql.syntax.Name;
import io.capstan.sql.syntax.With;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// MERGE.
final class MergeGrammar {
    private MergeGrammar() {}

    static Dml merge(Tokens in, @Nullable With with) {
        in.expect("merge", "into");
        FromItem.Table target = DmlGrammar.target(in);
        in.expect("using");
        FromItem source = FromGrammar.listItem(in);
        in.expect("on");
        Expr on = ExpressionGrammar.expression(in);
        List<Dml.When> clauses = new ArrayList<>();
        do in.add(clauses, when(in));
        while (in.at("when"));
        return new Dml.Merge(with, target, source, on, List.copyOf(clauses));
    }

    private static Dml.When when(Tokens in) {
        in.expect("when");
        boolean matched = !in.accept("not");
        in.expect("matched");
        Expr condition = ExpressionGrammar.after(in, "and");
        in.expect("then");
        return new Dml.When(matched, condition, action(in, matched));
    }

    private static Dml.MergeAction action(Tokens in, boolean matched) {
        if (in.acceptPhrase("do", "nothing")) return new Dml.MergeAction.Nothing();
        if (!matched) return insert(in);
        if (in.accept("delete")) return new Dml.MergeAction.Delete();
        in.expect("update");
        return new Dml.MergeAction.Update(DmlGrammar.assignments(in));
    }

    private static Dml.MergeAction insert(Tokens in) {
        in.expect("insert");
        if (in.acceptPhrase("default", "values"))
            return new Dml.MergeAction.Insert(List.of(), Dml.Overriding.NONE, List.of());
        List<Name> columns = in.optionalList(DmlGrammar::targetColumn);
        Dml.Overriding overriding = DmlGrammar.overriding(in);
        in.expect("values");
        return new Dml.MergeAction.Insert(
                columns, overriding, in.parenthesized(ExpressionGrammar::expressions));
    }
}
