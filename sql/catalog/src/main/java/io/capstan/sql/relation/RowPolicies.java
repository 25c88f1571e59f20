package io.capstan.sql.relation;

import io.capstan.sql.syntax.Expr;
import io.capstan.sql.syntax.SqlPrivilege;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The policies of a table that apply to one role.
public record RowPolicies(List<Policy> policies) {
    /// An expression, and what the names in it mean.
    public record Condition(Expr expr, Namespace names) {}

    /// A policy without an expression of the kind that is asked for does not count.
    ///
    /// @param command null for all commands
    public record Policy(
            String name,
            boolean isPermissive,
            @Nullable SqlPrivilege command,
            @Nullable Condition using,
            @Nullable Condition check,
            boolean hasSubquery) {}

    /// One of the conditions that must all hold for a row: that of a restrictive policy, or with an
    /// empty name those of all permissive ones, of which one is enough.
    public record Rule(String name, List<Condition> alternatives, boolean hasSubquery) {}

    /// `forNewRows` asks for WITH CHECK, which defaults to USING. The permissive rule comes first.
    public List<Rule> rules(SqlPrivilege command, boolean forNewRows) {
        List<Condition> permissive = new ArrayList<>();
        List<Rule> rules = new ArrayList<>();
        boolean hasSubquery = false;
        for (Policy policy : policies) {
            Condition condition =
                    forNewRows && policy.check() != null ? policy.check() : policy.using();
            if (condition == null || (policy.command() != null && policy.command() != command))
                continue;
            hasSubquery |= policy.isPermissive() && policy.hasSubquery();
            if (policy.isPermissive()) permissive.add(condition);
            else rules.add(new Rule(policy.name(), List.of(condition), policy.hasSubquery()));
        }
        if (permissive.isEmpty()) rules.clear();
        rules.addFirst(new Rule("", permissive, hasSubquery));
        return rules;
    }
}
