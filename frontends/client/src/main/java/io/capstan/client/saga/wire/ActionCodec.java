package io.capstan.client.saga.wire;

import static io.capstan.client.saga.wire.CodecParts.COUNT;
import static io.capstan.client.saga.wire.CodecParts.DURATION;
import static io.capstan.client.saga.wire.CodecParts.TEXT;
import static io.capstan.client.saga.wire.CodecParts.byName;
import static io.capstan.client.saga.wire.CodecParts.optional;

import io.capstan.client.saga.KeyOperation;
import io.capstan.client.saga.SagaAction;
import io.capstan.client.saga.SqlStatement;
import io.capstan.core.wire.Codec;
import io.capstan.core.wire.ListCodec;
import io.capstan.core.wire.WireReader;
import io.capstan.core.wire.WireWriter;
import java.util.OptionalLong;

/// Encodes what a step or a compensation does.
final class ActionCodec implements Codec<SagaAction> {
    private static final Codec<KeyOperation.Comparison> COMPARISON =
            CodecParts.constants(KeyOperation.Comparison.values());
    private static final Codec<KeyOperation> OPERATION =
            CodecParts.of(ActionCodec::writeOperation, ActionCodec::readOperation);
    private static final Codec<SqlStatement> STATEMENT =
            CodecParts.of(ActionCodec::writeStatement, ActionCodec::readStatement);

    @Override
    public void write(SagaAction action, WireWriter out) {
        switch (action) {
            case SagaAction.Transaction all ->
                    ListCodec.write(all.operations(), OPERATION, out.u8(0));
            case SagaAction.Sql sql ->
                    ListCodec.write(sql.statements(), STATEMENT, out.u8(1).text(sql.database()));
            case SagaAction.Http http -> {
                byName(TEXT).write(http.headers(), out.u8(2).text(http.method()).text(http.url()));
                optional(new ValueCodec(0)).write(http.body(), out);
                DURATION.write(http.timeout(), out);
            }
        }
    }

    @Override
    public SagaAction read(WireReader in) {
        int kind = in.u8();
        return switch (kind) {
            case 0 -> new SagaAction.Transaction(ListCodec.read(in, OPERATION));
            case 1 -> new SagaAction.Sql(in.text(), ListCodec.read(in, STATEMENT));
            case 2 ->
                    new SagaAction.Http(
                            in.text(),
                            in.text(),
                            byName(TEXT).read(in),
                            optional(new ValueCodec(0)).read(in),
                            DURATION.read(in));
            default -> throw CodecParts.unknown("kind of step", kind);
        };
    }

    private static void writeOperation(KeyOperation operation, WireWriter out) {
        out.text(operation.table()).text(operation.key());
        switch (operation) {
            case KeyOperation.Get get -> out.u8(0).text(get.as());
            case KeyOperation.Put put -> out.u8(1).text(put.value());
            case KeyOperation.Delete unused -> out.u8(2);
            case KeyOperation.Add add -> out.u8(3).text(add.amount());
            case KeyOperation.Require require -> {
                COMPARISON.write(require.comparison(), out.u8(4));
                out.text(require.value());
            }
        }
    }

    private static KeyOperation readOperation(WireReader in) {
        String table = in.text();
        String key = in.text();
        int kind = in.u8();
        return switch (kind) {
            case 0 -> new KeyOperation.Get(table, key, in.text());
            case 1 -> new KeyOperation.Put(table, key, in.text());
            case 2 -> new KeyOperation.Delete(table, key);
            case 3 -> new KeyOperation.Add(table, key, in.text());
            case 4 -> new KeyOperation.Require(table, key, COMPARISON.read(in), in.text());
            default -> throw CodecParts.unknown("operation", kind);
        };
    }

    private static void writeStatement(SqlStatement statement, WireWriter out) {
        ListCodec.write(statement.parameters(), TEXT, out.text(statement.text()));
        optional(COUNT).write(statement.expectedRows().stream().boxed().findFirst(), out);
    }

    private static SqlStatement readStatement(WireReader in) {
        return new SqlStatement(
                in.text(),
                ListCodec.read(in, TEXT),
                optional(COUNT).read(in).map(OptionalLong::of).orElse(OptionalLong.empty()));
    }
}
