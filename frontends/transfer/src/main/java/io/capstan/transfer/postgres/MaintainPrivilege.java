package io.capstan.transfer.postgres;

import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Takes the privilege `MAINTAIN` of PostgreSQL 17 out of dumped grants, and keeps the others. In
/// Capstan, as before that version, only a table's owner maintains it.
final class MaintainPrivilege {
    private static final String WORD = "MAINTAIN";
    private static final String QUOTED_OR_PLAIN = "(?:\"[^\"]*+\"|[^\";])";
    private static final Pattern STATEMENT = Pattern.compile(QUOTED_OR_PLAIN + "*+;");
    private static final Pattern PRIVILEGES =
            Pattern.compile(QUOTED_OR_PLAIN + "*?\\b(?:GRANT|REVOKE) (?<list>[A-Z,]+) ON TABLE");

    private MaintainPrivilege() {}

    static List<Step> removeFrom(List<Step> steps, Report report) {
        List<Step> changed = steps.stream().map(MaintainPrivilege::removeFrom).toList();
        if (!changed.equals(steps))
            report.note(
                    "the privilege MAINTAIN does not move; in Capstan only owners analyze, reindex and refresh");
        return changed;
    }

    static Step removeFrom(Step step) {
        if (!step.kind().equals("acl") && !step.kind().equals("default acl")) return step;
        String sql =
                STATEMENT
                        .matcher(step.sql())
                        .replaceAll(each -> Matcher.quoteReplacement(without(each.group())));
        return new Step(step.stage(), step.kind(), step.name(), sql);
    }

    private static String without(String statement) {
        Matcher grant = PRIVILEGES.matcher(statement);
        if (!grant.lookingAt()) return statement;
        String others =
                Stream.of(grant.group("list").split(",", -1))
                        .filter(each -> !each.equals(WORD))
                        .collect(Collectors.joining(","));
        return others.isEmpty()
                ? ""
                : statement.substring(0, grant.start("list"))
                        + others
                        + statement.substring(grant.end("list"));
    }
}
