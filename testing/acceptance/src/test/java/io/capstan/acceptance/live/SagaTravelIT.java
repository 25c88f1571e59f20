package io.capstan.acceptance.live;

import static io.capstan.acceptance.Retries.within;
import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.acceptance.process.ClusterNode;
import io.capstan.acceptance.process.RunningCommand;
import io.capstan.acceptance.process.SqlSession;
import io.capstan.json.JsonFields;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.BeforeAll;

/// The manual's travel saga against faulty services. The node that runs it and its client are
/// killed at each step and at each compensation.
///
/// A service that hangs keeps an HTTP step open for the kill. For a step in the database, two
/// sessions at n1, which is never killed, hold locks.
final class SagaTravelIT extends LiveFixture {
    private static final List<String> STEPS =
            List.of("trip", "flight", "hotel", "payment", "confirm", "miles");
    private static final List<String> COMPENSATED = List.of("hotel", "flight", "trip");

    private TravelServices services;
    private SqlSession sql;
    private RunningCommand keyLocks;
    private int runs;

    @BeforeAll
    void startServicesAndNodes() {
        services = new TravelServices(cluster);
        found(
                3,
                "--saga-hosts",
                TravelServices.NAMES.stream()
                        .map(services::address)
                        .collect(Collectors.joining(",")));
        createTable("miles", "--shards 1 --deadline 60");
        sql = n1.sql().open();
        sql.run(
                "CREATE TABLE trips (id text PRIMARY KEY, traveller text, state text, flight text, hotel text)");
        keyLocks = n1.asContact().command("kv txn --deadline 60 --table miles").spawn();
    }

    @Step(1)
    void aMalformedFileIsRefusedWithItsLineBeforeAnyStepRuns() {
        String payment = services.address("payment");
        assertRefused("expect_rows", "expect_row", "expect_row", "did you mean 'expect_rows'");
        assertRefused(
                "steps.hotel.number",
                "steps.miles.number",
                "steps.miles",
                "names no step that is done before");
        assertRefused(
                payment,
                payment.replace("127.0.0.1", "localhost"),
                "name: payment",
                "sagas may not call");
        assertRefused("table: miles", "table: smiles", "name: miles", "smiles");
    }

    private void assertRefused(String right, String wrong, String inLine, String reason) {
        String text = services.saga().replace(right, wrong);
        long line = text.lines().takeWhile(each -> !each.contains(inLine)).count() + 1;
        n1.command(
                        "saga run --deadline 60 --input traveller=x --input city=Rome",
                        write("bad.yaml", text))
                .start()
                .endsWith(1)
                .containsSubsequence("bad.yaml:" + line + ": ", reason);
    }

    @Step(2)
    void anotherNodeTakesOverAtEachStep() {
        for (String step : STEPS) {
            String saga = step + "-action";
            if (step.equals("trip")) lockTrips();
            if (step.equals("miles")) keyLocks.type("lock " + saga, "get held").await("^held");
            RunningCommand client = run(saga, 400);
            if (step.equals("confirm")) lockTripsDuringPayment(client);
            if (TravelServices.NAMES.contains(step))
                services.awaitLine("^" + step + " /bookings \\S*" + saga + "\\S* hangs");
            ClusterNode killed = killAt(client, step + " +started");
            if (step.equals("miles")) keyLocks.type("rollback");
            assertThat(eventsOf(step, awaitEnd(saga, 0, "done")))
                    .containsSubsequence("step_started", "taken_over", "step_done");
            start(killed);
            awaitLeaders();
        }
    }

    @Step(3)
    void anotherNodeTakesOverAtEachCompensation() {
        for (String step : COMPENSATED) {
            String saga = step + "-compensation";
            RunningCommand client = run(saga, 2000);
            if (step.equals("trip")) lockTripsDuringPayment(client);
            else services.awaitLine("^" + step + " /cancellations \\S*" + saga + "\\S* hangs");
            ClusterNode killed = killAt(client, step + " +compensation started");
            assertThat(eventsOf(step, awaitEnd(saga, 3, "failed")))
                    .containsSubsequence("compensation_started", "taken_over", "compensation_done");
            start(killed);
            awaitLeaders();
        }
    }

    private RunningCommand run(String saga, int price) {
        ClusterNode node = runs++ % 2 == 0 ? n2 : n3;
        return node.command(
                        "saga run --deadline 60 --id %1$s --input traveller=%1$s --input city=Lisbon --input price=%2$d"
                                .formatted(saga, price),
                        write("travel.yaml", services.saga()))
                .spawn();
    }

    private void lockTrips() {
        sql.run("BEGIN", "LOCK TABLE trips IN EXCLUSIVE MODE");
    }

    private void lockTripsDuringPayment(RunningCommand client) {
        client.await(" payment +started");
        lockTrips();
    }

    /// Kills the client and the saga's node, and unlocks `trips`.
    private ClusterNode killAt(RunningCommand client, String event) {
        client.await(" " + event);
        ClusterNode node = named(matches("^ *\\S+ s +(n\\d)", client.text()).getLast());
        assertThat(node).isNotSameAs(n1);
        client.kill();
        kill(node);
        sql.run("ROLLBACK");
        return node;
    }

    private Map<String, Object> awaitEnd(String saga, int exitCode, String state) {
        RunningCommand show = n1.command("saga show --deadline 60 --wait --json", saga).start();
        show.endsWith(exitCode);
        return assertThat(JsonFields.fields(show.out())).containsEntry("state", state).actual();
    }

    private static List<String> eventsOf(String step, Map<String, Object> saga) {
        return JsonFields.objects(saga, "timeline").stream()
                .filter(entry ->
                        step.equals(entry.get("step")) || "taken_over".equals(entry.get("event")))
                .map(entry -> JsonFields.text(entry, "event"))
                .toList();
    }

    @Step(4)
    void everyStepOfABookedTripHasTakenEffectOnce() {
        letPass(3000); // the last requests that hang take effect
        List.of(" fails$", " hangs$", " answers twice$").forEach(services::awaitLine);
        for (String step : STEPS) {
            String saga = step + "-action";
            for (String service : TravelServices.NAMES)
                assertThat(services.bookings(service, saga, "state")).containsExactly("booked");
            for (String service : List.of("flight", "hotel"))
                assertThat(services.bookings(service, saga, "number"))
                        .containsExactly(trip(saga, service));
            assertThat(trip(saga, "state")).isEqualTo("booked");
            assertThat(n1.output("kv get --table miles", saga)).isEqualTo("400");
        }
    }

    @Step(5)
    void everyStepOfAFailedTripIsCompensated() {
        for (String step : COMPENSATED) {
            String saga = step + "-compensation";
            for (String service : List.of("flight", "hotel"))
                assertThat(services.bookings(service, saga, "state")).containsExactly("cancelled");
            assertThat(services.bookings("payment", saga, "state")).isEmpty();
            assertThat(trip(saga, "state")).isEqualTo("cancelled");
            n1.succeeds("kv scan --deadline 60 --table miles").doesNotContain(saga);
        }
        assertThat(sql.rows("TABLE trips")).as("no refused file has run a step").hasSize(runs);
    }

    private String trip(String saga, String column) {
        return sql.prepared("SELECT " + column + " FROM trips WHERE id = ?", saga);
    }

    @Step(6)
    void anOperatorResumesOrSkipsAStepAfterThePivot() {
        Path file =
                write(
                        "pivot.yaml",
                        """
                        name: gate
                        steps:
                          - name: enter
                            transaction: [put: {table: miles, key: "in/${saga.id}", value: here}]
                            pivot: true
                          - name: pass
                            transaction: [require: {table: miles, key: "gate/${saga.id}", exists: true}]
                        """);
        for (String id : List.of("resumed", "skipped"))
            n2.command("saga run --deadline 60 --id", id, file)
                    .start()
                    .endsWith(4)
                    .contains("paused");
        n3.command("saga compensate --deadline 60 resumed").start().endsWith(1).contains("pivot");
        kill(n2);
        n1.succeeds("kv put --deadline 60 gate/resumed open --table miles");
        n3.succeeds("saga resume --deadline 60 resumed").contains("resumed");
        n1.succeeds("saga show --deadline 60 resumed --wait").contains("done");
        n3.succeeds("saga resume --deadline 60 --skip skipped").contains("skipped");
        n1.succeeds("saga show --deadline 60 skipped --wait").contains("done");
    }

    @Step(7)
    void anOperatorCompensatesASagaThatWaits() {
        Path file =
                write(
                        "waiting.yaml",
                        """
                        name: waiting
                        steps:
                          - name: enter
                            transaction: [put: {table: miles, key: in/waiting, value: here}]
                            compensate: {transaction: [delete: {table: miles, key: in/waiting}]}
                          - name: wait
                            sql: DELETE FROM trips WHERE id = 'none'
                        """);
        lockTrips();
        n1.succeeds("saga run --deadline 60 --id waiting --no-wait", file).contains("waiting");
        within(60, () -> n1.succeeds("kv get in/waiting --table miles"));
        n3.succeeds("saga compensate --deadline 60 waiting").contains("waiting");
        sql.run("ROLLBACK");
        n3.command("saga show --deadline 60 waiting --wait")
                .start()
                .endsWith(3)
                .contains("cancelled");
        n1.fails("kv get in/waiting --table miles");
    }
}
