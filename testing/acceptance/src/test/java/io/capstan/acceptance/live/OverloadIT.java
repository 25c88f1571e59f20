package io.capstan.acceptance.live;

import static io.capstan.acceptance.Retries.within;
import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.acceptance.process.RunningCommand;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;

/// Rate limits in a secure cluster.
final class OverloadIT extends LiveFixture {
    private static final String BENCH =
            "bench rate --table orders --connections 1 --keys 1000 --deadline 30s";

    @BeforeAll
    void createAUser() {
        cluster.useCertificates("ann");
        found(3);
        createTable("orders", "--shards 1");
        n1.succeeds("user create ann --no-password");
        n1.succeeds("grant read,write --table orders --to ann");
    }

    /// Offers 400 puts a second for three seconds, and then for five.
    private String offer400(String user) {
        return n1.as(user).output(BENCH + " --json 400x3s 400x5s");
    }

    private static List<Double> numbers(String field, String report) {
        return matches("\"" + field + "\":([0-9.]+)", report).stream()
                .map(Double::valueOf)
                .toList();
    }

    @Step(1)
    void limitsThatWouldLimitNothingAreRefused() {
        n1.fails("limit set --table order 100").contains("no table 'order'");
        n1.fails("limit set --for-user anne 100").contains("no user 'anne'");
        n1.fails("limit set 100").contains("needs a table");
        n1.fails("limit remove --table orders").contains("has no limit");
    }

    @Step(2)
    void aUserCannotRemoveHerLimit() {
        n1.succeeds("limit set --for-user ann --table orders 100");
        n1.as("ann").fails("limit remove --for-user ann --table orders").contains("CAP-1903");
        n2.succeeds("limit list").containsPattern("(?m)^orders +ann +100$");
    }

    @Step(3)
    void statusNamesTheLimitDuringTheLoad() {
        RunningCommand load = n1.as("ann").command(BENCH + " 200x120s").spawn();
        within(
                120,
                () ->
                        n1.prints("status")
                                .containsPattern(
                                        "refuses .* user 'ann' on table 'orders' is over its limit"));
        load.kill();
    }

    @Step(4)
    void theLimitHoldsForThatUserAlone() {
        String report = offer400("ann");
        List<Double> useful = numbers("useful", report);
        // The limit holds the last puts back for seconds after the load has ended.
        double seconds = 8 + numbers("p99_millis", report).getLast() / 1000;
        assertThat((int) ((3 * useful.getFirst() + 5 * useful.getLast()) / seconds))
                .as(report)
                .isBetween(80, 120);
        assertThat(report).contains("CAP-1114");
        assertThat(n1.metric("capstan_admission_shed_total\\{cause=\"rate_limit\"}")).isPositive();
        assertThat(numbers("useful", offer400("root"))).endsWith(400.0);
    }

    @Step(5)
    void aSettingLiftsIt() {
        n1.succeeds("cluster set overload=off");
        assertThat(numbers("useful", offer400("ann"))).endsWith(400.0);
        n1.succeeds("cluster set overload=on");
        n1.succeeds("limit remove --for-user ann --table orders");
    }

    @Step(6)
    void clientsThatWaitForTheirAnswersAreOnlySlowedDown() {
        n1.succeeds("limit set --table orders 20");
        n1.succeeds("bench kv --table orders --op put --keys 10 --in-flight 4 --warm 1s --count 3s")
                .contains("errors 0");
    }
}
