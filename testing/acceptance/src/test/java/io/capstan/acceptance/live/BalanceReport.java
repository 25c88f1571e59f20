package io.capstan.acceptance.live;

import static io.capstan.json.JsonFields.number;
import static io.capstan.json.JsonFields.objects;
import static io.capstan.json.JsonFields.text;
import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.acceptance.process.Commands;
import io.capstan.json.JsonFields;
import java.util.List;
import java.util.Map;

/// What `capstan balance --json` has printed.
record BalanceReport(Map<String, Object> page) {
    static BalanceReport of(Commands commands) {
        return new BalanceReport(JsonFields.fields(commands.output("balance --json")));
    }

    List<Map<String, Object>> readyNodes() {
        return objects(page, "nodes").stream()
                .filter(node -> text(node, "state").equals("ready"))
                .toList();
    }

    long replicas() {
        return readyNodes().stream().mapToLong(node -> number(node, "replicas")).sum();
    }

    /// No job runs, and no step of this kind is planned.
    void assertHasNoWork(String kind) {
        assertThat(objects(page, "running")).isEmpty();
        assertThat(objects(page, "steps")).noneMatch(step -> text(step, "kind").equals(kind));
    }

    /// Every ready node is within 20 % of its share.
    void assertIsSpread(String amount) {
        for (Map<String, Object> node : readyNodes()) {
            double share = Double.parseDouble(text(node, amount + "_share"));
            assertThat((double) number(node, amount))
                    .as("%s in %s", amount, page)
                    .isBetween(0.8 * share, 1.2 * share);
        }
    }
}
