package io.capstan.sqlsim;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.client.net.CapstanClient;
import io.capstan.client.net.CapstanException;
import io.capstan.client.net.Table;
import io.capstan.client.net.Transaction;
import io.capstan.client.transaction.TransactionOptions;
import io.capstan.core.Bytes;
import io.capstan.core.consistency.TablePolicy;
import io.capstan.core.request.ErrorCode;
import io.capstan.core.request.Row;
import io.capstan.core.transaction.CommitProtocol;
import io.capstan.sqlsim.process.SqlProcess;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

@Tag("slow")
class ExpiryDuringCommitTest extends SimulatedSqlCases {
    private static final Bytes KEY = Bytes.utf8("lease");

    /// The times to live are so close together that some end between the steps of a commit.
    @ParameterizedTest
    @EnumSource
    void noTransactionCommitsAfterARowThatItHasReadExpires(CommitProtocol protocol) {
        SqlProcess process = startProcess(1);
        CapstanClient client = process.client();
        Table leases = on(process, () -> create(client, "leases"));
        Table work = on(process, () -> create(client, "work"));
        pass(3);
        List<String> outcomes = new ArrayList<>();
        for (int millis = 1; millis < 80; millis++) {
            Duration ttl = Duration.ofMillis(millis);
            outcomes.add(
                    on(
                            process,
                            () -> {
                                leases.put(KEY, KEY, ttl);
                                Transaction transaction = client.begin(TransactionOptions.DEFAULT);
                                transaction.useCommitProtocol(protocol);
                                return workUnderLease(transaction, leases, work);
                            }));
            pass(1);
        }
        assertThat(outcomes).contains("in time", "conflict").doesNotContain("late");
    }

    private static String workUnderLease(Transaction transaction, Table leases, Table work) {
        try (transaction) {
            transaction.put(work, KEY, KEY);
            Row lease = transaction.get(leases, KEY).orElse(null);
            if (lease == null) return "gone";
            return lease.isExpiredAt(transaction.commit()) ? "late" : "in time";
        } catch (CapstanException failure) {
            if (!failure.is(ErrorCode.TRANSACTION_CONFLICT)) throw failure;
            return "conflict";
        }
    }

    private static Table create(CapstanClient client, String name) {
        client.createTable(name, TablePolicy.DEFAULT);
        return client.table(name);
    }
}
