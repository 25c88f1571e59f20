package io.capstan.console.table;

import io.capstan.client.ReadOptions;
import io.capstan.client.Requests;
import io.capstan.client.net.CapstanClient;
import io.capstan.client.net.CapstanException;
import io.capstan.client.net.Receipt;
import io.capstan.client.net.Response;
import io.capstan.client.net.Siblings;
import io.capstan.client.net.Table;
import io.capstan.console.http.RequestRefusedException;
import io.capstan.core.Bytes;
import io.capstan.core.catalog.TableEntry;
import io.capstan.core.consistency.Consistency;
import io.capstan.core.consistency.Durations;
import io.capstan.core.consistency.LevelChoice;
import io.capstan.core.consistency.QuorumPolicy;
import io.capstan.core.consistency.Trait;
import io.capstan.core.id.TableId;
import io.capstan.core.request.Condition;
import io.capstan.core.request.ErrorCode;
import io.capstan.core.request.Expiry;
import io.capstan.core.request.Mutation;
import io.capstan.core.request.Outcome;
import io.capstan.core.request.Result;
import io.capstan.core.request.Row;
import io.capstan.core.time.HybridTime;
import io.capstan.core.trace.TraceContext;
import io.capstan.sql.layout.KeyspaceNames;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionException;

/// Lists, reads and changes the rows of key-value tables, for one traced request. Keys, values and
/// tokens travel as [ByteText].
public final class RowRequests {
    private static final int PAGE_ROWS = 25;

    /// A list shows only the beginning of longer values.
    private static final int MAX_LISTED_CHARS = 200;

    /// `after`: the `more` of the previous page, or empty.
    public record Scan(String table, String level, String prefix, String after) {}

    /// Reads all values of one key.
    public record Get(String table, String level, String key) {}

    /// Without a `value` it deletes. `context`, `expiresMillis` and `version`: those of the row
    /// that was read. The version of an absent row is the empty text.
    public record Write(
            String table,
            String key,
            Optional<String> value,
            Optional<String> context,
            Optional<Long> expiresMillis,
            Optional<String> version) {}

    /// `more`: where the next page begins; empty after the last.
    public record Answer(List<RowText> rows, String more, ReceiptText receipt, String trace) {}

    /// One value of a key.
    public record RowText(
            String key,
            String value,
            long writtenMillis,
            String context,
            Optional<Long> expiresMillis,
            String version) {}

    /// The fields of a [Receipt].
    public record ReceiptText(
            Optional<String> level,
            String shard,
            String position,
            List<String> answered,
            List<String> spares,
            List<String> silent,
            Optional<Long> stalenessMillis,
            int attempts,
            double tookMillis) {}

    private final CapstanClient client;
    private final TraceContext trace = Traces.begin();

    public RowRequests(CapstanClient client) {
        this.client = client;
    }

    /// Finds the table without a majority, unless it is too new for that.
    public static Table open(CapstanClient client, String name) {
        try {
            return client.table(name, ReadOptions.at(Consistency.EVENTUAL));
        } catch (CapstanException failure) {
            if (!failure.is(ErrorCode.UNKNOWN_TABLE)) throw failure;
            return client.table(name);
        }
    }

    /// Whether its rows have a format of Capstan's own, which an edit would break.
    private static boolean isInternal(TableEntry table) {
        return table.id().equals(TableId.SYSTEM) || KeyspaceNames.belongsToSql(table.name());
    }

    /// The rows of a gateway may only be looked at.
    static boolean isEditable(TableEntry table) {
        return !isInternal(table) && table.gateway().isEmpty();
    }

    public Answer scan(Scan request) {
        Bytes prefix = ByteText.parse(request.prefix());
        Response<CapstanClient.Page> page =
                table(request.table())
                        .withReceipts()
                        .page(
                                prefix,
                                prefix.prefixEnd(),
                                PAGE_ROWS,
                                ByteText.parse(request.after()),
                                level(request.level()));
        return answer(page.value().rows(), MAX_LISTED_CHARS, page.value().more(), page.receipt());
    }

    public Answer get(Get request) {
        Response<Siblings> found =
                table(request.table())
                        .withReceipts()
                        .siblings(ByteText.parse(request.key()), level(request.level()));
        return answer(found.value().rows(), Integer.MAX_VALUE, Bytes.EMPTY, found.receipt());
    }

    public Answer write(Write request) {
        Bytes key = ByteText.parse(request.key());
        Bytes context = ByteText.parse(request.context().orElse(""));
        Table table = table(request.table());
        if (!isEditable(table.entry()))
            throw RequestRefusedException.invalid(
                    "the rows of "
                            + request.table()
                            + " have an internal format; change them with a client of their gateway");
        List<Condition> conditions =
                request.version().map(read -> unchanged(table, key, read)).orElse(List.of());
        Mutation change =
                request.value().isEmpty()
                        ? new Mutation.Delete(key, context)
                        : new Mutation.Put(
                                key,
                                ByteText.parse(request.value().get()),
                                context,
                                request.expiresMillis()
                                        .map(RowRequests::expiry)
                                        .orElse(Expiry.NONE));
        Response<Outcome.Done> done;
        try {
            done =
                    table.withReceipts()
                            .command(Requests.operation(conditions, List.of(change)))
                            .toCompletableFuture()
                            .join();
        } catch (CompletionException failure) {
            throw failure.getCause() instanceof CapstanException cause ? cause : failure;
        }
        if (done.value().result() instanceof Result.ConditionFailed) throw changedMeanwhile();
        return answer(List.of(), 0, Bytes.EMPTY, done.receipt());
    }

    /// A table that takes no conditions merges the writes from after this look by its own rule.
    private static List<Condition> unchanged(Table table, Bytes key, String read) {
        boolean hasConditions =
                table.policy().has(Trait.ONE_ORDER)
                        || table.policy().quorum().filter(QuorumPolicy::conditional).isPresent();
        List<Row> rows = table.siblings(key, ReadOptions.at(table.policy().consistency())).rows();
        if (read.isEmpty()
                ? !rows.isEmpty()
                : rows.stream().map(RowRequests::version).noneMatch(read::equals))
            throw changedMeanwhile();
        if (!hasConditions) return List.of();
        return List.of(
                rows.isEmpty()
                        ? new Condition.Absent(key)
                        : new Condition.ValueIs(key, rows.getFirst().value()));
    }

    private static String version(Row row) {
        return row.version().toString();
    }

    private static RequestRefusedException changedMeanwhile() {
        return RequestRefusedException.invalid("the row was changed meanwhile; open it again");
    }

    private static Expiry expiry(long millis) {
        long now = System.currentTimeMillis();
        if (millis <= now)
            throw RequestRefusedException.invalid("the row has expired meanwhile; add it again");
        if (millis - now > Expiry.MAX_TTL.toMillis())
            throw RequestRefusedException.invalid(
                    "expiresMillis must be within " + Durations.format(Expiry.MAX_TTL));
        return new Expiry.At(HybridTime.ZERO.plusMillis(millis));
    }

    private Table table(String name) {
        Table table = open(client, name);
        if (isInternal(table.entry()))
            throw RequestRefusedException.invalid(
                    "the rows of " + name + " have an internal format; use SQL or the commands");
        return table.withTrace(trace);
    }

    private static ReadOptions level(String name) {
        return ReadOptions.at(RequestRefusedException.unlessValid(LevelChoice.parse(name)));
    }

    private Answer answer(List<Row> rows, int maxChars, Bytes more, Receipt receipt) {
        return new Answer(
                rows.stream().map(row -> text(row, maxChars)).toList(),
                ByteText.ofKey(more),
                text(receipt),
                trace.id());
    }

    private static RowText text(Row row, int maxChars) {
        String value = ByteText.ofValue(row.value());
        if (value.codePointCount(0, value.length()) > maxChars)
            value = value.substring(0, value.offsetByCodePoints(0, maxChars)) + "…";
        return new RowText(
                ByteText.ofKey(row.key()),
                value,
                row.version().millis(),
                ByteText.ofKey(row.context()),
                row.expiresAt().map(Instant::toEpochMilli),
                version(row));
    }

    private static ReceiptText text(Receipt receipt) {
        return new ReceiptText(
                receipt.held().map(Consistency::toString),
                receipt.shard().toString(),
                receipt.position().toString(),
                receipt.answered(),
                receipt.spares(),
                receipt.silent(),
                receipt.staleness().map(Duration::toMillis),
                receipt.attempts(),
                receipt.took().toNanos() / 1e6);
    }
}
