package io.capstan.acceptance.kv;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.cli.Capstan;
import io.capstan.cli.common.ExitCode;
import io.capstan.cli.common.Terminal;
import io.capstan.core.catalog.NodeEntry;
import io.capstan.server.local.LocalCluster;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Tests commands against the last running node of three.
@Tag("slow")
class ReadFallbackIT {
    @TempDir Path folder;

    private final StringWriter out = new StringWriter();
    private final StringWriter err = new StringWriter();

    private int run(NodeEntry node, String... args) {
        out.getBuffer().setLength(0);
        err.getBuffer().setLength(0);
        List<String> whole = new ArrayList<>(List.of(args));
        whole.addAll(List.of("--server", node.address()));
        return Capstan.run(
                new Terminal(new PrintWriter(out, true), new PrintWriter(err, true), false),
                whole.toArray(String[]::new));
    }

    @Test
    @Timeout(120)
    void aReadFallsBackOnlyWhereAllowedAndSaysSo() {
        try (LocalCluster cluster =
                LocalCluster.start(new LocalCluster.Plan(folder, 3, OptionalInt.of(0), false))) {
            NodeEntry left = cluster.entries().getFirst();
            assertThat(run(left, "table", "create", "demo", "--shards", "1")).isZero();
            assertThat(run(left, "kv", "put", "k", "v")).isZero();
            while (run(left, "kv", "get", "k", "--level", "eventual") != ExitCode.OK)
                assertThat(err.toString()).contains("there is no key");
            for (NodeEntry other : cluster.entries().subList(1, 3)) cluster.stop(other);
            // The remaining node may be the leader, and may answer until its lease expires.
            do {
                assertThat(
                                run(
                                        left,
                                        "kv",
                                        "get",
                                        "k",
                                        "--fallback",
                                        "eventual",
                                        "--deadline",
                                        "1s"))
                        .isEqualTo(ExitCode.OK);
                assertThat(out.toString()).isEqualTo("v\n");
            } while (err.toString().isEmpty());
            assertThat(err.toString())
                    .isEqualTo(
                            "capstan kv get: answered at level eventual, because linearizable was"
                                    + " unavailable\n");
            assertThat(
                            run(
                                    left,
                                    "kv",
                                    "scan",
                                    "--json",
                                    "--receipt",
                                    "--level",
                                    "linearizable",
                                    "--fallback",
                                    "eventual",
                                    "--deadline",
                                    "1s"))
                    .isEqualTo(ExitCode.OK);
            assertThat(out.toString()).contains("\"asked\":\"linearizable\",\"held\":\"eventual\"");
            assertThat(run(left, "kv", "get", "k", "--level", "linearizable", "--deadline", "1s"))
                    .isEqualTo(ExitCode.FAILED);
        }
    }

    @Test
    @Timeout(120)
    void withoutAMajorityWritesAreRefusedAndStatusStillWorks() {
        try (LocalCluster cluster =
                LocalCluster.start(new LocalCluster.Plan(folder, 3, OptionalInt.of(0), false))) {
            NodeEntry left = cluster.entries().getFirst();
            String[] votes = "table create votes --replication quorum --conflict lww".split(" ");
            assertThat(run(left, votes)).isZero();
            assertThat(run(left, "sql", "-c", "create table boats (id int primary key)"))
                    .as(err.toString())
                    .isZero();
            // The remaining node must know the tables first.
            assertThat(run(left, "shard", "verify", "sql.capstan", "--wait", "60s")).isZero();
            assertThat(run(left, "shard", "verify", "system", "--wait", "60s")).isZero();
            for (NodeEntry other : cluster.entries().subList(1, 3)) cluster.stop(other);
            // Until the other nodes are considered dead, the node tries the write, and its outcome
            // is unknown.
            while (run(left, "kv", "put", "k", "v", "--table", "votes", "--deadline", "2s")
                    == ExitCode.UNKNOWN) assertThat(err.toString()).contains("outcome unknown");
            assertThat(err.toString())
                    .startsWith("capstan kv put: CAP-1102: nothing was changed: ")
                    .contains("alive n1; not reached n2, n3");

            // So it is here, while the node still knows a leader of the system group.
            int code;
            do {
                code = run(left, "table", "create", "more", "--deadline", "2s");
            } while (code == ExitCode.UNKNOWN);
            assertThat(code).as(err.toString()).isEqualTo(ExitCode.FAILED);
            assertThat(err.toString())
                    .startsWith("capstan table create: CAP-1101: nothing was changed: ");

            assertThat(run(left, "table", "show", "public.boats", "--deadline", "4s"))
                    .isEqualTo(ExitCode.FAILED);
            assertThat(err.toString()).contains("cannot tell", "write capstan/public/boats");
            assertThat(run(left, "table", "show", "capstan/public/boats", "--deadline", "4s"))
                    .as(err.toString())
                    .isZero();

            assertThat(run(left, "status")).isEqualTo(ExitCode.FAILED);
            assertThat(out.toString()).contains("n2 is silent").containsPattern("votes +quorum");
            assertThat(err.toString()).contains("this is what one node knows");
        }
    }
}
