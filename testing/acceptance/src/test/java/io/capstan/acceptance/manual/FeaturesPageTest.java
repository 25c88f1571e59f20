package io.capstan.acceptance.manual;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.acceptance.RepositoryRoot;
import io.capstan.core.consistency.TablePolicy;
import io.capstan.core.consistency.Trait;
import io.capstan.core.policy.DirectoryOptions;
import io.capstan.core.policy.FeedSupport;
import io.capstan.core.policy.PolicyCheck;
import io.capstan.node.Protocols;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/// Generates the table of `docs/reference/features.md` from the rules that accept and refuse each
/// feature.
class FeaturesPageTest {
    /// `options`: those that make a table of this kind, as users write them.
    private record Kind(String title, String options) {
        Optional<TablePolicy> with(String further) {
            Map<String, String> all = new TreeMap<>();
            for (String option : (options + " " + further).strip().split(" ", -1))
                all.put(option.split("=", 2)[0], option.split("=", 2)[1]);
            return DirectoryOptions.parse(all, Protocols.REGISTRY)
                            instanceof PolicyCheck.Accepted accepted
                    ? Optional.of(accepted.policy())
                    : Optional.empty();
        }

        TablePolicy policy() {
            return with("").orElseThrow();
        }

        /// Names the option if the feature needs it.
        String has(Predicate<TablePolicy> feature, String option) {
            if (feature.test(policy())) return "yes";
            return with(option).filter(feature).isPresent() ? "with `" + option + "`" : "no";
        }

        Optional<TablePolicy> asAvailableSqlTable() {
            return with("conflict=cells partitioning=prefix");
        }
    }

    private static final List<Kind> KINDS =
            List.of(
                    new Kind("`raft`", "replication=raft"),
                    new Kind("`paxos`", "replication=paxos"),
                    new Kind("`primary_backup`", "replication=primary_backup"),
                    new Kind(
                            "`primary_backup` with `ack=semi_sync` or `async`",
                            "replication=primary_backup ack=async"),
                    new Kind("`pbft`", "replication=pbft"),
                    new Kind("`quorum`", "replication=quorum conflict=lww"),
                    new Kind("`multi_primary`", "replication=multi_primary conflict=lww"),
                    new Kind("`durability=memory`", "durability=memory max_bytes=64MiB"));

    @Test
    void everyProtocolHasAColumn() {
        assertThat(KINDS.stream().map(kind -> kind.policy().replication()))
                .containsAll(Protocols.REGISTRY.names());
    }

    @Test
    void thePageHasTheGeneratedTable() throws IOException {
        assertThat(Files.readString(RepositoryRoot.path().resolve("docs/reference/features.md")))
                .contains(table());
    }

    private static String table() {
        return row("feature", Kind::title)
                + row("---", _ -> "---")
                + row(
                        "[linearizable reads](../use/guarantees.md#levels)",
                        kind ->
                                kind.has(
                                        policy -> policy.has(Trait.LINEARIZABLE),
                                        "consistency=linearizable"))
                + row(
                        "compare-and-set",
                        kind -> kind.has(TablePolicy::supportsConditions, "conditional=on"))
                + row(
                        "[isolated transactions](../use/transactions.md), reads of the past",
                        has(Trait.TRANSACTIONS))
                + row("[commit wait](../use/guarantees.md#commit-wait)", accepts("commit_wait=on"))
                + row("[splits and merges](../operate/shards.md)", has(Trait.SPLITS))
                + row(
                        "[directory partitioning](../operate/directories.md)",
                        accepts("partitioning=directory"))
                + row(
                        "[quorums for each request](../use/guarantees.md#how-many-replicas)",
                        has(Trait.REQUEST_QUORUMS))
                + row(
                        "[keeping concurrent values](../use/guarantees.md#concurrent-values)",
                        accepts("conflict=siblings"))
                + row("[CRDTs](../use/crdts.md)", accepts("conflict=crdt"))
                + row("[SQL](../use/sql.md#table-policies)", FeaturesPageTest::sql)
                + row("[feeds](../use/feeds.md)", kind -> feed(kind.policy()))
                + row(
                        "[backups](../operate/backup.md)",
                        kind -> kind.policy().has(Trait.TRANSACTIONS) ? "one moment" : "row by row")
                + row(
                        "[restoring any moment](../operate/scheduled-backups.md#restore-a-moment)",
                        FeaturesPageTest::continuousBackup);
    }

    private static String row(String feature, Function<Kind, String> cell) {
        return KINDS.stream()
                .map(cell)
                .collect(Collectors.joining(" | ", "| " + feature + " | ", " |\n"));
    }

    private static Function<Kind, String> has(Trait trait) {
        return kind -> kind.policy().has(trait) ? "yes" : "no";
    }

    private static Function<Kind, String> accepts(String option) {
        return kind -> kind.with(option).isPresent() ? "yes" : "no";
    }

    private static String sql(Kind kind) {
        if (kind.policy().has(Trait.IN_MEMORY)) return "no";
        if (kind.policy().has(Trait.TRANSACTIONS)) return "consistent table";
        return kind.asAvailableSqlTable().isPresent() ? "available table" : "whole rows";
    }

    private static String feed(TablePolicy policy) {
        if (FeedSupport.obstacle(policy).isPresent()) return "no";
        return policy.has(Trait.ONE_ORDER) ? "every change" : "merged rows";
    }

    private static String continuousBackup(Kind kind) {
        if (kind.policy().has(Trait.TRANSACTIONS)) return "yes";
        return kind.asAvailableSqlTable().isPresent() ? "available SQL tables" : "no";
    }
}
