package io.capstan.acceptance.live;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.acceptance.process.SqlLogin;
import io.capstan.acceptance.process.SqlSession;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/// Transfers like those of TPC-B. Each adds an amount to an account, a teller and a branch, and
/// records it in the history, so all four tables have the same sum.
final class Bank {
    static final String CONFLICTS = "40001|40P01";
    static final String NO_ERRORS = "";
    private static final int ACCOUNTS_PER_BRANCH = 100_000;
    private static final int TELLERS_PER_BRANCH = 10;
    private static final int MAX_TRIES = 1000;

    private final int accounts;
    private final int branches;
    private final AtomicInteger lastId = new AtomicInteger();
    private final Set<String> acknowledged = ConcurrentHashMap.newKeySet();
    private final List<Load> clients = new ArrayList<>();
    private final List<Client> connections = new ArrayList<>();

    Bank(int accounts) {
        this.accounts = accounts;
        branches = Math.ceilDiv(accounts, ACCOUNTS_PER_BRANCH);
    }

    void create(SqlLogin login) {
        try (SqlSession session = login.open()) {
            session.run("create table history (id int, amount int)");
            createBalances(session, "branches", branches);
            createBalances(session, "tellers", branches * TELLERS_PER_BRANCH);
            createBalances(session, "accounts", accounts);
        }
    }

    private static void createBalances(SqlSession session, String table, int rows) {
        session.run(
                "begin",
                "create table " + table + " (id int primary key, balance int, filler char(84))");
        session.copyIn("copy " + table + " from stdin", rows, id -> id + "\t0\t");
        session.run("commit");
    }

    /// A client connects again after an error whose SQLSTATE matches `tolerated`, and fails at any
    /// other.
    void startClients(int count, SqlLogin login, int pauseMillis, String tolerated) {
        for (int i = 0; i < count; i++) {
            Client client = new Client(login, tolerated);
            connections.add(client);
            clients.add(login.cluster().closeLater(new Load(pauseMillis, _ -> client.commitOne())));
        }
    }

    /// Waits until each client has committed so many further transfers.
    void awaitMore(int transfers) {
        clients.forEach(client -> client.awaitMore(transfers));
    }

    /// Returns the number of acknowledged transfers.
    int stop() {
        clients.forEach(Load::close);
        clients.forEach(Load::stop);
        connections.forEach(Client::disconnect);
        return acknowledged.size();
    }

    void assertBalanced(SqlLogin login) {
        assertThat(
                        login.run(
                                "select sum(balance) from accounts union select sum(balance) from tellers union select sum(balance) from branches union select sum(amount) from history"))
                .matches("-?\\d+");
        assertThat(login.number("select count(*) from accounts")).isEqualTo(accounts);
    }

    void assertNothingIsLost(SqlLogin login) {
        List<String> stored = login.run("select id from history").lines().toList();
        Set<String> distinct = Set.copyOf(stored);
        assertThat(distinct).hasSameSizeAs(stored);
        assertThat(acknowledged).isNotEmpty().allMatch(distinct::contains);
        assertBalanced(login);
    }

    private void transfer(SqlSession session) {
        int id = lastId.incrementAndGet();
        Random random = new Random(id);
        int amount = random.nextInt(-999, 1000);
        String add = " set balance = balance + " + amount + " where id = ";
        session.run(
                "begin",
                "update accounts" + add + (1 + random.nextInt(accounts)),
                "update tellers" + add + (1 + random.nextInt(branches * TELLERS_PER_BRANCH)),
                "update branches" + add + (1 + random.nextInt(branches)),
                "insert into history (id, amount) values (%d, %d)".formatted(id, amount),
                "commit");
        acknowledged.add(Integer.toString(id));
    }

    private final class Client {
        private final SqlLogin login;
        private final String tolerated;
        private @Nullable SqlSession session;

        Client(SqlLogin login, String tolerated) {
            this.login = login;
            this.tolerated = tolerated;
        }

        void disconnect() {
            if (session != null) session.close();
            session = null;
        }

        void commitOne() {
            for (int tries = 1; ; tries++) {
                try {
                    if (session == null) session = login.open();
                    transfer(session);
                    return;
                } catch (SqlSession.Failure failure) {
                    disconnect();
                    if (tries == MAX_TRIES || !failure.hasState(tolerated)) throw failure;
                    LiveFixture.letPass(100);
                }
            }
        }
    }
}
