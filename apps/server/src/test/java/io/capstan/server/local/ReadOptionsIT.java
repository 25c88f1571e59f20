package io.capstan.server.local;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.capstan.client.ReadOptions;
import io.capstan.client.SessionTokenText;
import io.capstan.client.net.Address;
import io.capstan.client.net.CapstanClient;
import io.capstan.client.net.CapstanException;
import io.capstan.client.net.Receipt;
import io.capstan.client.net.Response;
import io.capstan.client.net.Table;
import io.capstan.client.net.TableWithReceipts;
import io.capstan.core.Bytes;
import io.capstan.core.catalog.NodeEntry;
import io.capstan.core.consistency.Consistency;
import io.capstan.core.consistency.ParseResult;
import io.capstan.core.consistency.ReadPosition;
import io.capstan.core.consistency.SessionToken;
import io.capstan.core.consistency.TablePolicy;
import io.capstan.core.id.ShardId;
import io.capstan.core.policy.PolicyCheck;
import io.capstan.core.policy.PolicyOptions;
import io.capstan.core.request.ErrorCode;
import io.capstan.core.request.Outcome;
import io.capstan.core.request.Row;
import io.capstan.core.shard.Position;
import io.capstan.core.time.VectorClock;
import io.capstan.core.time.WriterIncarnation;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests read options, receipts and sessions on three real nodes.
@Tag("slow")
class ReadOptionsIT {
    private static final Bytes KEY = Bytes.utf8("counter");

    @TempDir Path folder;
    private LocalCluster cluster;
    private CapstanClient writer;
    private Table table;

    @BeforeEach
    void startThree() {
        cluster = LocalCluster.start(new LocalCluster.Plan(folder, 3, OptionalInt.of(0), false));
        writer = to(cluster.entries());
        writer.createTable("t", TablePolicy.DEFAULT);
        table = writer.table("t");
    }

    @AfterEach
    void end() {
        writer.close();
        cluster.close();
    }

    private static CapstanClient to(List<NodeEntry> nodes) {
        return CapstanClient.builder()
                .contacts(nodes.stream().map(n -> Address.parse(n.address())).toList())
                .deadline(Duration.ofSeconds(60))
                .build();
    }

    /// One client per node: whichever node leads, two of them contact a follower first.
    private List<CapstanClient> oneToEach() {
        List<CapstanClient> each = new ArrayList<>();
        for (NodeEntry node : cluster.entries()) each.add(to(List.of(node)));
        return each;
    }

    @Test
    void anImportedSessionReadsTheOthersWritesAtAnyNode() {
        List<Consistency> levels =
                List.of(
                        Consistency.READ_YOUR_WRITES,
                        Consistency.CAUSAL,
                        Consistency.MONOTONIC_READS);
        List<CapstanClient> readers = oneToEach();
        List<Table> tables = readers.stream().map(reader -> reader.table("t")).toList();
        for (int i = 0; i < 60; i++) {
            table.put(KEY, Bytes.ofLong(i));
            int at = i % 3;
            readers.get(at).importSession(writer.exportSession());
            Consistency level = levels.get(i / 3 % 3);
            Response<Optional<Row>> read =
                    tables.get(at).withReceipts().get(KEY, ReadOptions.at(level));
            assertThat(read.value().map(row -> row.value().longAt(0))).contains((long) i);
            assertThat(read.receipt().held()).contains(level);
            assertThat(read.receipt().contact().toString())
                    .isEqualTo(cluster.entries().get(at).address());
        }
        readers.forEach(CapstanClient::close);
    }

    @Test
    void aReceiptDescribesTheAnswer() {
        Response<Outcome.Done> put = table.withReceipts().put(KEY, Bytes.ofLong(1));
        Receipt written = put.receipt();
        assertThat(written.held()).isEmpty();
        assertThat(written.attempts()).isPositive();
        assertThat(written.took()).isPositive();
        assertThat(written.answered()).hasSizeBetween(2, 3).isSubsetOf("n1", "n2", "n3");
        assertThat(written.silent()).hasSize(3 - written.answered().size());
        assertThat(cluster.entries())
                .extracting(NodeEntry::address)
                .contains(written.contact().toString());

        Response<Optional<Row>> got = table.withReceipts().get(KEY, ReadOptions.DEFAULT);
        Receipt read = got.receipt();
        assertThat(read.held()).contains(Consistency.LINEARIZABLE);
        assertThat(read.isFallback()).isFalse();
        assertThat(read.answered()).isNotEmpty().isSubsetOf("n1", "n2", "n3");
        assertThat(read.staleness()).contains(Duration.ZERO);
        assertThat(read.shard()).isEqualTo(written.shard());
        assertThat(read.position().index()).isGreaterThanOrEqualTo(written.position().index());
        assertThat(read.stamp()).isEqualTo(written.stamp()).contains(put.value().stamp());
        assertThat(read.toString()).startsWith("level=linearizable asked=linearizable shard=");

        Response<Optional<Row>> none =
                table.withReceipts().get(Bytes.utf8("none"), ReadOptions.DEFAULT);
        assertThat(none.receipt().stamp()).isEmpty();
    }

    @Test
    void aReceiptNamesTheContactThatAnswered() {
        String alive = cluster.entries().getLast().address();
        try (CapstanClient client =
                CapstanClient.builder().contact("127.0.0.1:1").contact(alive).build()) {
            Receipt receipt =
                    client.table("t").withReceipts().get(KEY, ReadOptions.DEFAULT).receipt();
            assertThat(receipt.contact()).hasToString(alive);
        }
    }

    @Test
    void theSessionCanBeExportedInACallback() {
        String before = writer.exportSession();
        String after =
                table.putAsync(KEY, Bytes.ofLong(1))
                        .thenApply(_ -> writer.exportSession())
                        .toCompletableFuture()
                        .join();
        assertThat(after).isNotEqualTo(before).isEqualTo(writer.exportSession());
    }

    @Test
    void withoutAMajorityTheFallbackIsUsedAndReported() {
        table.put(KEY, Bytes.ofLong(7));
        NodeEntry left = cluster.entries().getFirst();
        try (CapstanClient client = to(List.of(left))) {
            Table here = client.table("t");
            readUntilThere(here);
            for (NodeEntry other : cluster.entries().subList(1, 3)) cluster.stop(other);
            readUntilTheLeaseIsOver(here);

            ReadOptions wish =
                    ReadOptions.at(Consistency.LINEARIZABLE)
                            .orElse(Consistency.EVENTUAL)
                            .withDeadline(Duration.ofSeconds(6));
            Response<Optional<Row>> answer = here.withReceipts().get(KEY, wish);
            assertThat(answer.value().map(row -> row.value().longAt(0))).contains(7L);
            assertThat(answer.receipt().asked()).contains(Consistency.LINEARIZABLE);
            assertThat(answer.receipt().held()).contains(Consistency.EVENTUAL);
            assertThat(answer.receipt().isFallback()).isTrue();
            assertThat(answer.receipt().answered()).containsExactly(left.name());
            assertThat(answer.receipt().staleness()).isPresent();
            assertThat(answer.receipt().took())
                    .isBetween(Duration.ofSeconds(3), Duration.ofSeconds(6));

            assertThatThrownBy(() ->
                            here.withDeadline(Duration.ofSeconds(1)).put(KEY, Bytes.ofLong(8)))
                    .isInstanceOf(CapstanException.class);
        }
    }

    /// Waits until this node has the row.
    private static void readUntilThere(Table here) {
        while (here.get(KEY, ReadOptions.at(Consistency.EVENTUAL)).isEmpty()) {
            assertThat(here.get(KEY)).isPresent();
        }
    }

    /// The remaining node may be the leader, and may answer until its lease expires.
    private static void readUntilTheLeaseIsOver(Table here) {
        ReadOptions wish =
                ReadOptions.at(Consistency.LINEARIZABLE).withDeadline(Duration.ofMillis(500));
        try {
            while (here.get(KEY, wish).isPresent())
                assertThat(here.get(KEY, wish).map(Row::key)).contains(KEY);
        } catch (CapstanException over) {
            assertThat(over.isUnknown()).isFalse();
        }
    }

    @Test
    void aMalformedTokenIsRefused() {
        table.put(KEY, Bytes.ofLong(1));
        String before = writer.exportSession();
        for (String junk : List.of("", "hello", before.substring(2)))
            assertThatThrownBy(() -> writer.importSession(junk))
                    .isInstanceOfSatisfying(
                            CapstanException.class,
                            e -> {
                                assertThat(e.code()).contains(ErrorCode.MALFORMED);
                                assertThat(e.getMessage()).contains("session token");
                            });
        assertThat(writer.exportSession()).isEqualTo(before);
    }

    @ParameterizedTest
    @ValueSource(strings = {"raft", "quorum"})
    void aSessionAheadOfAllReplicasIsRefused(String replication) {
        Map<String, String> options = new TreeMap<>(Map.of("replication", replication));
        if (replication.equals("quorum")) options.put("conflict", "lww");
        writer.createTable(
                replication, ((PolicyCheck.Accepted) PolicyOptions.parse(options)).policy());
        try (CapstanClient session = to(cluster.entries())) {
            session.table(replication).put(KEY, Bytes.ofLong(1));
            writer.importSession(beyond(session.exportSession()));
        }
        Table here = writer.table(replication).withDeadline(Duration.ofSeconds(20));
        assertThatThrownBy(() -> here.get(KEY, ReadOptions.at(Consistency.READ_YOUR_WRITES)))
                .isInstanceOfSatisfying(
                        CapstanException.class,
                        e -> assertThat(e.code()).contains(ErrorCode.HISTORY_LOST));
        readUntilThere(here);
    }

    /// The token of a session that claims to have seen more than any replica has.
    private static String beyond(String session) {
        SessionTokenText.ClusterToken carried =
                ((ParseResult.Value<SessionTokenText.ClusterToken>) SessionTokenText.parse(session))
                        .value();
        TreeMap<ShardId, ReadPosition> positions = new TreeMap<>();
        carried.token()
                .positions()
                .forEach((shard, reached) ->
                        positions.put(
                                shard,
                                new ReadPosition(beyond(reached.position()), reached.time())));
        return SessionTokenText.print(
                new SessionTokenText.ClusterToken(
                        carried.cluster(), new SessionToken(carried.token().seen(), positions)));
    }

    private static Position beyond(Position position) {
        return switch (position) {
            case Position.LogIndex(long index) -> new Position.LogIndex(index + 1_000);
            case Position.SeenEvents(VectorClock seen) -> {
                TreeMap<WriterIncarnation, Long> more = new TreeMap<>();
                seen.counts().forEach((origin, number) -> more.put(origin, number + 1_000));
                yield new Position.SeenEvents(new VectorClock(more));
            }
            case Position.CausalPast past -> throw new AssertionError(past);
        };
    }

    @Test
    void theSessionsLevelIsTheDefaultForReads() {
        table.put(KEY, Bytes.ofLong(1));
        try (CapstanClient session =
                CapstanClient.builder()
                        .contact(cluster.entries().getFirst().address())
                        .level(Consistency.CAUSAL)
                        .build()) {
            TableWithReceipts receipted = session.table("t").withReceipts();
            assertThat(receipted.get(KEY, ReadOptions.DEFAULT).receipt().held())
                    .contains(Consistency.CAUSAL);
            assertThat(receipted.get(KEY, ReadOptions.at(Consistency.EVENTUAL)).receipt().held())
                    .contains(Consistency.EVENTUAL);
        }
    }

    @Test
    void aFallbackMustBeWeaker() {
        assertThatThrownBy(
                        () -> table.get(KEY, ReadOptions.DEFAULT.orElse(Consistency.LINEARIZABLE)))
                .isInstanceOfSatisfying(
                        CapstanException.class,
                        e -> assertThat(e.code()).contains(ErrorCode.MALFORMED));
    }

    @Test
    void aClosedClientSaysSo() {
        CapstanClient closed = to(cluster.entries());
        closed.close();
        assertThatThrownBy(closed::exportSession).hasMessageContaining("closed");
        assertThatThrownBy(() -> closed.importSession(writer.exportSession()))
                .hasMessageContaining("closed");
    }
}
