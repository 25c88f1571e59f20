package io.capstan.sqlsim;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.capstan.client.net.Table;
import io.capstan.client.net.Transaction;
import io.capstan.core.Bytes;
import io.capstan.core.catalog.JobNote;
import io.capstan.core.catalog.StandingJob;
import io.capstan.core.transaction.TransactionLimits;
import io.capstan.serving.job.StoredJobs;
import io.capstan.sqlsim.process.SqlConnection;
import io.capstan.sqlsim.process.SqlProcess;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// What a client has begun at cluster version 15 goes on at that version, and at the next.
class StoredFieldsTest extends SimulatedSqlCases {
    @Override
    @BeforeEach
    void startNodes() {
        startWorld();
        raiseVersion(startProcess(3), 15);
    }

    @ParameterizedTest
    @ValueSource(ints = {15, 16})
    void aLostLockOnAnAbsentKeyIsNoticedInACommitOfSeveralParts(int version) {
        SqlConnection session = connect(1);
        SqlProcess process = session.process();
        Transaction lost =
                on(
                        process,
                        () -> {
                            process.client().createTable("kv", Map.of("shards", "2"));
                            Table table = process.client().table("kv");
                            Transaction open = process.client().begin();
                            assertThat(open.getForUpdate(table, Bytes.utf8("absent"))).isEmpty();
                            for (int i = 0; i < TransactionLimits.MAX_PART_ROWS; i++)
                                open.put(table, Bytes.ofLong(i), Bytes.EMPTY);
                            return open;
                        });
        loseLocks(session);
        if (version > 15) raiseVersion(process, version);

        assertThatThrownBy(() -> on(process, lost::commit))
                .hasMessageContaining("lock on the absent key");
    }

    @ParameterizedTest
    @ValueSource(ints = {15, 16})
    void theRowOfABlockedJobIsReplacedInEitherForm(int version) {
        SqlProcess process = startProcess(1);
        var stored = new StoredJobs(process.client());
        var job =
                new StandingJob(
                        "sink",
                        "s",
                        1,
                        "root",
                        Bytes.EMPTY,
                        Bytes.EMPTY,
                        1,
                        StandingJob.Checkpoint.NONE,
                        JobNote.blocked("no topic"),
                        StandingJob.Growth.NONE);
        assertThat(
                        on(
                                process,
                                () ->
                                        process.client()
                                                .systemTable()
                                                .compareAndSet(
                                                        job.key(),
                                                        Optional.empty(),
                                                        StandingJob.CODEC.encode(job))))
                .isTrue();
        if (version > 15) raiseVersion(process, version);
        StandingJob next = job.with(job.checkpoint(), JobNote.blocked("no broker"));

        assertThat(on(process, () -> stored.replace(job, next))).isTrue();
        assertThat(on(process, () -> stored.replace(job, next))).isFalse();
        assertThat(on(process, () -> stored.all())).containsExactly(next);
        Bytes row = next.toStore(() -> version);
        assertThat(
                        on(
                                process,
                                () ->
                                        process.client()
                                                .systemTable()
                                                .compareAndSet(job.key(), Optional.of(row), row)))
                .isTrue();
        assertThat(on(process, () -> stored.replace(next, job))).isTrue();
    }
}
