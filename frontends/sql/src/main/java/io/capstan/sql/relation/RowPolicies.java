package io.capstan.sql.relation;

import io.capstan.sql.syntax.Expr;
import io.capstan.sql.syntax.SqlPrivilege;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The policies of a table that apply to one role.
///
/// @param names what the names in their expressions mean
public record RowPolicies(List<Policy> policies, Namespace names) {
    /// A policy without an expression of the kind that is asked for does not count.
    ///
    /// @param command null for all commands
    public record Policy(
            String name,
            boolean isPermissive,
            @Nullable SqlPrivilege command,
            @Nullable Expr using,
            @Nullable Expr check,
            boolean hasSubquery) {}

    /// One of the conditions that must all hold for a row: that of a restrictive policy, or with an
    /// empty name those of all permissive ones, of which one is enough.
    public record Rule(String name, List<Expr> alternatives, boolean hasSubquery) {}

    /// `forNewRows` asks for WITH CHECK, which defaults to USING. The permissive rule comes first.
    public List<Rule> rules(SqlPrivilege command, boolean forNewRows) {
        List<Expr> permissive = new ArrayList<>();
        List<Rule> rules = new ArrayList<>();
        boolean hasSubquery = false;
        for (Policy policy : policies) {
            Expr condition = forNewRows && policy.check() != null ? policy.check() : policy.using();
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
