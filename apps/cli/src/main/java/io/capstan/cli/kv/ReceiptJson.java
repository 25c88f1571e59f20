package io.capstan.cli.kv;

import io.capstan.client.net.Receipt;
import io.capstan.json.JsonObject;
import java.time.Duration;

/// A receipt as a JSON object. What the receipt does not know is `null`. The field `scope` says
/// that the level holds in each shard, and not over all of them.
final class ReceiptJson {
    private static final long NANOS_A_MICRO = 1_000;

    private ReceiptJson() {}

    static JsonObject write(Receipt receipt) {
        JsonObject object =
                new JsonObject().put("asked", receipt.asked()).put("held", receipt.held());
        if (receipt.shardByShard()) object.put("scope", "each-shard");
        object.put("shard", receipt.shard().value())
                .put("position", receipt.position())
                .put("stamp", receipt.stamp())
                .put("answered", receipt.answered());
        if (!receipt.spares().isEmpty()) object.put("spares", receipt.spares());
        return object.put("silent", receipt.silent())
                .put("stalenessMillis", receipt.staleness().map(Duration::toMillis))
                .put("attempts", receipt.attempts())
                .put("tookMicros", receipt.took().toNanos() / NANOS_A_MICRO)
                .put("contact", receipt.contact());
    }
}
