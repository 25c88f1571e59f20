package io.capstan.sql.replication;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.capstan.core.time.HybridTime;
import io.capstan.sql.api.LogPosition;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.replication.ReplicationCommand.CreateSlot;
import io.capstan.sql.replication.ReplicationCommand.Snapshot;
import io.capstan.sql.replication.ReplicationCommand.Start;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ReplicationCommandTest {
    private static final long MILLIS = 1_790_000_000_000L;

    @Test
    void theOldAndTheNewSyntaxOfASlotMeanTheSame() {
        var expected = new CreateSlot("s_1", true, "pgoutput", Snapshot.USE);

        assertThat(
                        ReplicationCommand.parse(
                                "CREATE_REPLICATION_SLOT S_1 TEMPORARY LOGICAL pgoutput USE_SNAPSHOT"))
                .contains(expected);
        assertThat(
                        ReplicationCommand.parse(
                                "CREATE_REPLICATION_SLOT \"s_1\" TEMPORARY LOGICAL \"pgoutput\" ( SNAPSHOT 'use');"))
                .contains(expected);
    }

    @Test
    void publicationsHaveQuotedNames() {
        var start =
                (Start)
                        ReplicationCommand.parse(
                                        "START_REPLICATION SLOT s LOGICAL 16/B374D848 (\"proto_version\" '3', publication_names 'One, \"it''s, \"\"Two\"\"\"', binary)")
                                .orElseThrow();

        assertThat(LogPosition.text(start.position())).isEqualTo("16/B374D848");
        assertThat(StreamOptions.of(start.options()))
                .isEqualTo(new StreamOptions(List.of("one", "it's, \"Two\""), true));
    }

    @Test
    void anyOtherTextIsSql() {
        for (String text : List.of("", "SELECT 'it", "'", "/* */ show wal_level"))
            assertThat(ReplicationCommand.parse(text)).isEmpty();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    START_REPLICATION 0/0 | 0A000
                    BASE_BACKUP | 0A000
                    CREATE_REPLICATION_SLOT s PHYSICAL | 0A000
                    CREATE_REPLICATION_SLOT s LOGICAL pgoutput (TWO_PHASE) | 0A000
                    CREATE_REPLICATION_SLOT s LOGICAL | 42601
                    DROP_REPLICATION_SLOT "s | 42601
                    IDENTIFY_SYSTEM; SELECT 1 | 42601
                    START_REPLICATION SLOT s LOGICAL FFFFFFFF/0 | 42601
                    START_REPLICATION SLOT s LOGICAL 0/0 (binary | 42601
                    """)
    void aWrongCommandIsRefused(String text, String state) {
        assertThatThrownBy(() -> ReplicationCommand.parse(text))
                .isInstanceOfSatisfying(
                        SqlException.class, failure -> assertThat(failure.code()).isEqualTo(state));
    }

    @Test
    void onlyTheEndOfAMillisecondCompletesIt() {
        HybridTime last = HybridTime.ofMillis(MILLIS + 1).previous();

        assertThat(LogPosition.text(LogPosition.end(MILLIS))).isEqualTo("2A6BAE2/7FFFFF");
        assertThat(LogPosition.completeUntil(LogPosition.end(MILLIS))).isEqualTo(last);
        assertThat(LogPosition.completeUntil(LogPosition.commit(MILLIS)).millis())
                .isEqualTo(MILLIS - 1);
        assertThat(LogPosition.reachedAt(last.previous())).isEqualTo(LogPosition.end(MILLIS - 1));
    }

    @Test
    void theRowsOfAHugeTransactionTakeNoPositionOfTheOneBefore() {
        long own = 1 << 22;
        LongStream huge =
                LongStream.of(1, own - 1, own, 2 * own - 3, 2 * own - 2, 5 * own)
                        .map(row -> LogPosition.row(MILLIS, row));
        LongStream before =
                LongStream.of(
                        LogPosition.beginning(MILLIS - 1),
                        LogPosition.row(MILLIS - 1, own - 1),
                        LogPosition.commit(MILLIS - 1),
                        LogPosition.end(MILLIS - 1));

        assertThat(LongStream.concat(huge, before).boxed())
                .doesNotHaveDuplicates()
                .allMatch(position -> position < LogPosition.commit(MILLIS));
    }
}
