package io.capstan.sim.level;

import io.capstan.core.consistency.Consistency;
import io.capstan.core.consistency.ParseResult;
import io.capstan.core.policy.GuaranteeCard;
import io.capstan.core.policy.Guarantees;
import io.capstan.core.policy.LevelReplicas;
import io.capstan.core.policy.PolicyCheck;
import io.capstan.node.Protocols;
import io.capstan.sim.swarm.CampaignOverrides;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// The generated parts of `docs/use/guarantees.md`: which replicas answer at which level, what each
/// level allows that the next stronger one forbids (both between marks), and the guarantee card of
/// each policy.
public final class GuaranteesPage {
    private static final String END = "<!-- end -->";

    private static final Pattern CARD =
            Pattern.compile("(```policy\\n(.*?)\\n```\\s+```card\\n).*?```", Pattern.DOTALL);

    private GuaranteesPage() {}

    /// The page with its generated parts replaced.
    public static String regenerate(String page) {
        String answers = regenerate(page, "<!-- who answers -->", GuaranteesPage::answers);
        return cards(regenerate(answers, "<!-- histories -->", GuaranteesPage::histories));
    }

    /// Replaces the card after each policy.
    private static String cards(String page) {
        return CARD.matcher(page)
                .replaceAll(found -> {
                    List<String> words = List.of(found.group(2).split(" ", 2));
                    Guarantees promised = guaranteesOf(words.getLast().replace(' ', ','));
                    String card = GuaranteeCard.format(words.getFirst(), promised);
                    return Matcher.quoteReplacement(found.group(1) + card + "\n```");
                });
    }

    private static String regenerate(String page, String mark, Supplier<List<String>> made) {
        int from = page.indexOf(mark);
        int to = page.indexOf(END, from);
        if (from < 0 || to < 0)
            throw new IllegalArgumentException(
                    "the page has no section from " + mark + " to " + END);
        return page.substring(0, from + mark.length())
                + "\n\n"
                + String.join("\n", made.get())
                + "\n\n"
                + page.substring(to);
    }

    private static List<String> answers() {
        Guarantees raft = guaranteesOf("replication=raft");
        Guarantees quorum = guaranteesOf("replication=quorum,conflict=lww");
        Guarantees strict =
                guaranteesOf("replication=quorum,conflict=lww,consistency=linearizable");
        List<String> lines = new ArrayList<>();
        lines.add("| level | on a `raft` table | on a `quorum` table |");
        lines.add("| --- | --- | --- |");
        for (Consistency level : raft.levels())
            lines.add(
                    "| `"
                            + (level instanceof Consistency.Bounded ? "bounded(d)" : level)
                            + "` | "
                            + LevelReplicas.describe(raft, level)
                            + " | "
                            + (quorum.supports(level)
                                    ? ""
                                    : "refused; where linearizable was chosen: ")
                            + LevelReplicas.describe(
                                    quorum.supports(level) ? quorum : strict, level)
                            + " |");
        return lines;
    }

    private static Guarantees guaranteesOf(String options) {
        if (Protocols.REGISTRY.parse(CampaignOverrides.parseOptions(options))
                        instanceof PolicyCheck.Accepted accepted
                && Protocols.REGISTRY.guarantees(accepted.policy())
                        instanceof ParseResult.Value<Guarantees> promised) return promised.value();
        throw new IllegalStateException("invalid table options: " + options);
    }

    private static List<String> histories() {
        List<String> lines = new ArrayList<>();
        for (LevelSeparation contrast : LevelSeparations.forGuaranteesPage()) {
            if (!lines.isEmpty()) lines.add("");
            lines.add(
                    "**`"
                            + contrast.allowedBy()
                            + "` allows what `"
                            + contrast.forbiddenBy()
                            + "` forbids** ("
                            + contrast.table()
                            + ")");
            lines.add("");
            lines.add("```text");
            lines.addAll(contrast.play().lines());
            lines.add("```");
        }
        return lines;
    }
}
