package io.capstan.acceptance.live;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.acceptance.process.Folders;
import io.capstan.acceptance.process.RunningCommand;
import org.junit.jupiter.api.BeforeAll;

/// Full and incremental backups of a running bank are restored into a new cluster of one node.
final class BackupBankIT extends LiveFixture {
    private static final int ACCOUNTS = scaled(20_000, 1_000_000);

    private final Bank bank = new Bank(ACCOUNTS);
    private String fullBackup = "";

    @BeforeAll
    void openTheBank() {
        found(3);
        bank.create(n1.sql());
        createTable("carts", QUORUM);
        bank.startClients(4, n1.sql(), scaled(200, 0), Bank.CONFLICTS);
        bank.awaitMore(scaled(2, 25));
    }

    /// At full size the command's heap is smaller than the rows.
    private RunningCommand backup(String line, Object... more) {
        return n1.with(more).command("backup " + line, file("backups")).spawn("-Xmx64m");
    }

    @Step(1)
    void backupsAreTakenUnderLoadAndWithANodeDown() {
        backup("create").succeeds();
        fullBackup = Folders.walk(file("backups")).get(1).getFileName().toString();
        kill(n3);
        n1.succeeds("kv put ann milk --table carts");
        backup("create --since latest").succeeds();
        bank.stop();
    }

    @Step(2)
    void aKilledRestoreCanBeRepeated() {
        eraseCluster();
        found(1);
        RunningCommand slow =
                backup("restore --replicas 1 --rate " + scaled(1_000, 20_000), fullBackup);
        slow.await("restoring sql.capstan: [1-9]");
        assertThat(slow.isRunning()).isTrue();
        slow.kill();
        backup("restore --replicas 1", fullBackup).succeeds();
        bank.assertBalanced(n1.sql());
    }

    @Step(3)
    void theIncrementalBackupAddsUpToo() {
        backup("restore --replace").succeeds();
        bank.assertBalanced(n1.sql());
        assertThat(n1.output("kv get ann --table carts")).isEqualTo("milk");
    }
}
