package io.capstan.cli.kv;

import io.capstan.client.net.Receipt;
import io.capstan.core.time.HybridTime;
import io.capstan.transfer.row.RowJson;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/// A receipt as a JSON object. What the receipt does not know is `null`. The field `scope` says
/// that the level holds in each shard, and not over all of them.
public final class ReceiptJson {
    private static final long NANOS_A_MICRO = 1_000;

    private ReceiptJson() {}

    public static String write(Receipt receipt) {
        return "{\"asked\":"
                + text(receipt.asked())
                + ",\"held\":"
                + text(receipt.held())
                + (receipt.shardByShard() ? ",\"scope\":\"each-shard\"" : "")
                + ",\"shard\":"
                + receipt.shard().value()
                + ",\"position\":"
                + RowJson.quoted(receipt.position().toString())
                + ",\"stamp\":"
                + text(receipt.stamp().map(HybridTime::toString))
                + ",\"answered\":"
                + names(receipt.answered())
                + (receipt.spares().isEmpty() ? "" : ",\"spares\":" + names(receipt.spares()))
                + ",\"silent\":"
                + names(receipt.silent())
                + ",\"stalenessMillis\":"
                + receipt.staleness().map(age -> Long.toString(age.toMillis())).orElse("null")
                + ",\"attempts\":"
                + receipt.attempts()
                + ",\"tookMicros\":"
                + receipt.took().toNanos() / NANOS_A_MICRO
                + ",\"contact\":"
                + RowJson.quoted(receipt.contact().toString())
                + "}";
    }

    /// Adds the receipt to an object, as its last field.
    public static String in(String object, Receipt receipt) {
        String open = object.substring(0, object.length() - 1);
        String comma = open.endsWith("{") ? "" : ",";
        return open + comma + "\"receipt\":" + write(receipt) + "}";
    }

    private static String names(List<String> nodes) {
        return nodes.stream().map(RowJson::quoted).collect(Collectors.joining(",", "[", "]"));
    }

    private static String text(Optional<?> value) {
        return value.map(known -> RowJson.quoted(known.toString())).orElse("null");
    }
}
