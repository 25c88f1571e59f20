package io.capstan.acceptance.live;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.acceptance.process.Commands;
import io.capstan.acceptance.process.Release;
import io.capstan.acceptance.process.RunningCommand;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.BeforeAll;

/// The clients and commands of the first two releases work while their tables are split, merged and
/// moved, in a cluster that has a table of every kind that they do not know.
final class ReleasedClientsIT extends LiveFixture {
    private static final List<Release> RELEASES = List.of(Release.V0_1, Release.V0_2);
    private static final Map<String, String> NEW_KINDS =
            Map.of(
                    "paxos",
                    "paxos --replicas 4 --phase-two-quorum 2",
                    "synchronous",
                    "primary_backup --ack sync",
                    "asynchronous",
                    "primary_backup --ack async",
                    "multi_primary",
                    "multi_primary --conflict lww",
                    "pbft",
                    "pbft",
                    "memory",
                    "raft --durability memory --max-bytes 1MiB",
                    "quorum_crdts",
                    "quorum --conflict crdt",
                    "multi_primary_crdts",
                    "multi_primary --conflict crdt");

    private final List<RunningCommand> clients = new ArrayList<>();

    @BeforeAll
    void startClients() {
        RELEASES.forEach(Release::classPath);
        found(4);
        NEW_KINDS.forEach((table, policy) -> {
            createTable(table, "--shards 1 --replication " + policy);
            n1.succeeds(
                    table.endsWith("crdts") ? "crdt increment row 7" : "kv put row 7",
                    "--table",
                    table);
        });
        RELEASES.forEach(this::startClient);
        awaitRounds();
    }

    private static String table(String kind, Release release) {
        return kind + "_" + release.name().toLowerCase(Locale.ROOT);
    }

    private void startClient(Release release) {
        String hashed = createTable(table("hashed", release), "--shards 2").name();
        String ordered = createTable(table("ordered", release), "--partitioning range").name();
        String tenants = createTable(table("tenants", release), "--partitioning directory").name();
        clients.add(
                ClientProgram.compile(cluster, "CountingClient", release.classPath())
                        .start(file("enough"), hashed, ordered, tenants));
    }

    private void awaitRounds() {
        for (RunningCommand client : clients)
            client.await("^round " + matches("^round", client.out()).size());
    }

    private void changeShards(String verb, String key) {
        for (Release release : RELEASES)
            for (String kind : List.of("hashed", "ordered"))
                n1.succeeds("shard", verb, table(kind, release), "--at", key);
    }

    private void changeDirectories(String verb, String arguments) {
        for (Release release : RELEASES)
            n1.succeeds("directory %s %s %s".formatted(verb, table("tenants", release), arguments));
    }

    private void assertExportsAll(Release release, String table) throws IOException {
        Path rows = file("rows.jsonl");
        capstan.of(release).succeeds("kv export --table", table, rows);
        assertThat(Set.copyOf(Files.readAllLines(rows))).hasSize(40);
        Files.delete(rows);
    }

    @Step(1)
    void theClientsCountThroughSplitsAndACrash() {
        changeShards("split", "row20");
        changeShards("split", "row40");
        changeDirectories("move", "row15 --to n1,n2,n3");
        kill(n2);
        awaitRounds();
        changeShards("split", "row30");
        start(n2);
        awaitLeaders();
    }

    @Step(2)
    void theyCountThroughMergesMovesAndADrain() {
        changeShards("merge", "row20");
        start(n5);
        awaitLeaders();
        changeDirectories("move", "row25 --to n1,n2,n5");
        changeDirectories("reset", "row15");
        n1.succeeds("node drain n3");
        awaitRounds();
        write("enough", "");
        clients.forEach(RunningCommand::succeeds);
    }

    @Step(3)
    void theirCommandsListTheClusterAndExportTheTables() throws IOException {
        for (Release release : RELEASES) {
            for (String list :
                    List.of("table list", "node list", "shard list " + table("ordered", release)))
                capstan.of(release).succeeds(list);
            for (String kind : List.of("hashed", "ordered", "tenants")) {
                assertExportsAll(release, table(kind, release));
                n1.succeeds("shard verify --wait 60", table(kind, release));
            }
        }
    }

    @Step(4)
    void theSecondReleaseCommitsOverTwoShardsAndRestoresASplitTable() throws IOException {
        Commands old = n1.asContact().of(Release.V0_2);
        old.command("kv txn --table ordered_v0_2")
                .spawn()
                .type("put row10/n first", "put row49/n last", "commit")
                .endInput()
                .succeeds();
        // It reads every table without quorum options as of one time, which ack=async and PBFT
        // refuse.
        old.succeeds("backup create --table ordered_v0_2,tenants_v0_2", file("backups"));
        old.succeeds("table drop ordered_v0_2");
        old.succeeds("backup restore --table ordered_v0_2", file("backups"));
        assertExportsAll(Release.V0_2, "ordered_v0_2");
        assertThat(old.output("kv get row49/n --table ordered_v0_2")).isEqualTo("last");
    }

    @Step(5)
    void itAltersAndRestoresADirectoryTableWithoutTouchingTheDirectory() throws IOException {
        Commands old = n1.asContact().of(Release.V0_2);
        old.succeeds("table alter tenants_v0_2 --version-age 20m");
        old.succeeds("kv delete row25/n --table tenants_v0_2");
        old.succeeds("backup restore --table tenants_v0_2 --replace", file("backups"));
        assertExportsAll(Release.V0_2, "tenants_v0_2");
        n1.succeeds("directory list tenants_v0_2")
                .containsPattern("(?m)^row25 .* n1,n2,n5 .* placed$");
    }

    @Step(6)
    void theTablesOfTheNewKindsHaveKeptTheirRows() {
        for (String table : NEW_KINDS.keySet()) {
            n1.succeeds("shard verify --wait 60", table);
            assertThat(n1.output("kv get row --table", table)).isEqualTo("7");
        }
    }
}
