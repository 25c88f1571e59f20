package io.capstan.core.wire;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.core.Bytes;
import io.capstan.core.id.ShardId;
import io.capstan.core.id.TableId;
import io.capstan.core.request.ReadExtra;
import io.capstan.core.request.Row;
import io.capstan.core.request.TransactionQuery;
import io.capstan.core.request.TransactionResult;
import io.capstan.core.time.HybridTime;
import io.capstan.core.transaction.ReadTime;
import io.capstan.core.transaction.RowsToRead;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// The bytes of the requests and answers for fresh snapshots and the extras of reads, which cluster
/// version 14 adds.
class FreshnessMessagesTest {
    @Test
    void theBytesOfRequestsStayTheSame() {
        assertThat(
                        Stream.of(
                                        new TransactionQuery.FindFreshTime(List.of("t")),
                                        read(ReadTime.Choice.FRESH),
                                        read(ReadTime.Choice.UNCERTAIN))
                                .map(query -> hex(TransactionQueryCodec.INSTANCE, query)))
                .containsExactly(
                        "19010174", "01010003000000000000000700", "01010004000000000000000700");
    }

    @Test
    void theBytesOfAnswersStayTheSame() {
        assertThat(
                        Stream.of(
                                        new TransactionResult.FreshTime(
                                                List.of(new TableId(5)), List.of(new ShardId(6))),
                                        new TransactionResult.RowsRead(
                                                List.of(),
                                                Optional.empty(),
                                                List.of(),
                                                List.of(),
                                                false,
                                                List.of(),
                                                true,
                                                Optional.empty()))
                                .map(result -> hex(TransactionResultCodec.INSTANCE, result)))
                .containsExactly("15010000000000000005010000000000000006", "14000000000000");
    }

    @Test
    void theBytesOfExtrasStayTheSame() {
        Bytes a = Bytes.utf8("a");
        assertThat(
                        Stream.of(
                                        new ReadExtra.RelatedRows(List.of(a), a, a),
                                        new ReadExtra.TakeTickets(3))
                                .map(extra ->
                                        new TransactionQuery.Read(
                                                new RowsToRead.Keys(List.of()),
                                                ReadTime.exactly(new HybridTime(7)),
                                                Optional.empty(),
                                                Optional.empty(),
                                                Optional.of(extra)))
                                .map(query -> hex(TransactionQueryCodec.INSTANCE, query)))
                .containsExactly(
                        "1e010000000000000000000700000101016101610161",
                        "1e010000000000000000000700000203");
        assertThat(
                        Stream.of(
                                        new ReadExtra.Rows(
                                                List.of(new Row(a, a, new HybridTime(7)))),
                                        new ReadExtra.Tickets(a, 7))
                                .map(extra ->
                                        new TransactionResult.RowsRead(
                                                List.of(),
                                                Optional.empty(),
                                                List.of(),
                                                List.of(),
                                                false,
                                                List.of(),
                                                true,
                                                Optional.of(extra)))
                                .map(result -> hex(TransactionResultCodec.INSTANCE, result)))
                .containsExactly(
                        "1e000000000000010101016101610000000000000007000000000000000000",
                        "1e000000000000010201610000000000000007");
    }

    private static TransactionQuery read(ReadTime.Choice choice) {
        return new TransactionQuery.Read(
                new RowsToRead.Keys(List.of()),
                new ReadTime(choice, new HybridTime(7)),
                Optional.empty());
    }

    private static <T> String hex(Codec<T> codec, T value) {
        var out = new WireWriter();
        codec.write(value, out);
        Bytes bytes = out.take();
        assertThat(codec.read(new WireReader(bytes))).isEqualTo(value);
        return bytes.hex();
    }
}
