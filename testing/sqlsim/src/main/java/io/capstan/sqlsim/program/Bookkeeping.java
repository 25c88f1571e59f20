package io.capstan.sqlsim.program;

import io.capstan.checker.history.OperationOutcome;
import io.capstan.kernel.trace.CoverageMark;
import io.capstan.sim.invariant.ViolationCollector;
import io.capstan.sql.error.SqlState;
import io.capstan.sqlsim.process.SqlConnection;
import io.capstan.sqlsim.process.SqlProcess;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.Stream;

/// An application that knows nothing of partitions, in a database that continues on every side.
/// Nearly every transaction leaves one row with a unique number in `entries`.
///
/// Laws
/// 1. An acknowledged transaction is applied or, if it was tentative, held; never both, and never
///    twice. A refused one is neither.
/// 2. It is applied whole: the balances and the counter follow from the entries, and no balance is
///    below zero.
/// 3. An applied transaction got the answers that its client saw: one client redeems a voucher, and
///    a ticket has the number that its client was told.
/// 4. An applied edit replaced the text that it replaced on its side, and undoes no other column.
/// 5. No applied row refers to a held one, even without a foreign key.
/// 6. No two sides give out one key.
/// 7. An applied insert wrote the values that it wrote on its side, also those from other rows.
/// 8. A credit goes to the member that its client meant, not to another side's with that name.
/// 9. An applied update took the branch that it took on its side, and its trigger replaced the same
///    value. An aggregate that picks a value overwrites no other side's.
/// 10. Paying out what is pending neither makes nor loses money, even if nothing was pending.
/// 11. Raising a flag takes effect or is held, also if a held transaction had raised it before, and
///     also by a routine that looks first.
/// 12. Those of [CheckedWrites].
public final class Bookkeeping {
    public enum Mark implements CoverageMark {
        TENTATIVE_APPLIED,
        TENTATIVE_HELD,
        HELD_BEHIND_ANOTHER,
        HELD_RETRIED,
        HELD_DISCARDED,
        SCHEMA_CHANGED_DURING_CUT,
        SEVERAL_SIDES_ALONE,
        CUT_DURING_REPLAY,
        RESTARTED_DURING_CUT,
        STARTED_INTO_CUT,
        KILLED_DURING_REPLAY
    }

    private static final int ACCOUNTS = 4;
    private static final int FIRST_BALANCE = 20;
    private static final int DOCUMENTS = 3;
    private static final int SHELVES = 100;
    private static final int FLAGS = 300;

    /// An episode cannot end, and another begin, within this time.
    private static final long SAME_EPISODE_NANOS = 5_000_000_000L;

    private final SqlRun run;
    private final Consumer<SqlProcess> onTentative;
    private final SortedMap<Long, OperationOutcome> outcomes = new TreeMap<>();
    private final Set<Long> tentative = new TreeSet<>();
    private final Set<Long> discarded = new TreeSet<>();

    /// By the number of a transaction, what its client saw of the entry's `detail`.
    private final Map<Long, String> seen = new TreeMap<>();

    /// The flags that were raised without an entry, and those of them that may have been discarded.
    private final Set<Long> raised = new TreeSet<>();

    private final Set<Long> maybeDiscardedFlags = new TreeSet<>();

    private final String optionsOfMembers;
    private int addedColumns;

    /// `onTentative` runs within each transaction that has found itself tentative.
    public Bookkeeping(SqlRun run, int sides, Consumer<SqlProcess> onTentative) {
        this.run = run;
        this.onTentative = onTentative;
        optionsOfMembers =
                run.random().chance(0.3)
                        ? " WITH (partitioning = 'directory', replicas = " + sides + ")"
                        : "";
    }

    /// The keys begin just below the first gap, so that the majority reaches it.
    public List<String> schema() {
        return Stream.concat(CheckedWrites.schema().stream(), ownSchema().stream()).toList();
    }

    private List<String> ownSchema() {
        return List.of(
                "CREATE TABLE entries (id bigint GENERATED ALWAYS AS IDENTITY (START 143980) PRIMARY KEY,"
                        + " number bigint, kind text, detail text, other bigint)",
                "CREATE INDEX ON entries (number)",
                "CREATE TABLE accounts (id int PRIMARY KEY, balance bigint, uses bigint, used_at timestamptz)",
                "INSERT INTO accounts SELECT generate_series(1, "
                        + ACCOUNTS
                        + "), "
                        + FIRST_BALANCE
                        + ", 0, now()",
                "CREATE TABLE vouchers (id int PRIMARY KEY, redeemed_by bigint)",
                "INSERT INTO vouchers SELECT generate_series(1, 1000)",
                "CREATE TABLE counters (id int PRIMARY KEY, tickets bigint)",
                "INSERT INTO counters VALUES (1, 0)",
                "DO $$ BEGIN CREATE ROLE clerk; EXCEPTION WHEN duplicate_object THEN END $$",
                "GRANT USAGE ON SCHEMA public TO PUBLIC",
                "GRANT SELECT, UPDATE ON counters TO PUBLIC",
                "CREATE TABLE documents (id int PRIMARY KEY, title bigint, body bigint)",
                "INSERT INTO documents SELECT generate_series(1, " + DOCUMENTS + "), 0, 0",
                """
                CREATE FUNCTION note_edit() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN
                    INSERT INTO entries (number, kind, detail)
                        VALUES (current_setting('app.number')::bigint, 'edit', NEW.id || ' ' || current_setting('app.replaced'));
                    RETURN NULL;
                END $$\
                """,
                "CREATE TRIGGER edits AFTER UPDATE ON documents FOR EACH ROW EXECUTE FUNCTION note_edit()",
                "CREATE TABLE members (name bigint PRIMARY KEY, joined_by bigint, credit bigint)"
                        + optionsOfMembers,
                "CREATE TABLE shelves (id int PRIMARY KEY, stock bigint, misses bigint)",
                "INSERT INTO shelves SELECT generate_series(1, " + SHELVES + "), 1, 0",
                "CREATE TABLE notices (id int PRIMARY KEY, views bigint, reader text)",
                "INSERT INTO notices VALUES (1, 0, 'nobody')",
                """
                CREATE FUNCTION note_reader() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN
                    NEW.reader := current_setting('app.number');
                    RETURN NEW;
                END $$\
                """,
                "CREATE TRIGGER readers BEFORE UPDATE ON notices FOR EACH ROW EXECUTE FUNCTION note_reader()",
                "CREATE TABLE purses (id int PRIMARY KEY, pending bigint, paid bigint, keeper bigint)",
                "INSERT INTO purses VALUES (1, 0, 0, 0)",
                "CREATE TABLE flags (id int PRIMARY KEY, raised bool, used_at bigint)",
                "INSERT INTO flags SELECT generate_series(1, " + FLAGS + "), false",
                """
                CREATE FUNCTION raise_flag(flag int) RETURNS void LANGUAGE plpgsql AS $$ BEGIN
                    IF NOT (SELECT raised FROM flags WHERE id = flag) THEN UPDATE flags SET raised = true WHERE id = flag; END IF;
                END $$\
                """,
                "ALTER DATABASE capstan SET capstan.stamps = used_at",
                "ALTER DATABASE capstan SET capstan.on_partition = 'continue'");
    }

    public void run(SqlAttempt attempt) {
        if (run.random().chance(0.08)) {
            raiseFlagQuietly(attempt);
            return;
        }
        long number = run.nextNumber();
        attempt.onOutcome(outcome -> outcomes.put(number, outcome));
        switch (run.random().below(26)) {
            case 0, 1, 2 -> transfer(attempt, number);
            case 3 -> redeem(attempt, number);
            case 4 -> takeTicket(attempt, number);
            case 5 -> react(attempt, number);
            case 6 -> noteBalance(attempt, number);
            case 7 -> join(attempt, number);
            case 8 -> credit(attempt, number);
            case 9 -> takeFromShelf(attempt, number);
            case 10 -> readNotice(attempt, number);
            case 11, 12 -> usePurse(attempt, number);
            case 13 -> appointKeeper(attempt, number);
            case 14, 15, 16 -> raiseFlag(attempt, number);
            case 17, 18 -> useBill(attempt, number);
            case 19 -> takeSeat(attempt, number);
            case 20, 21 -> serve(attempt, number);
            case 22, 23 -> withdraw(attempt, number);
            default -> edit(attempt, number);
        }
    }

    private boolean begin(SqlAttempt attempt, long number) {
        attempt.begin();
        if (!attempt.execute("SELECT capstan_is_tentative()::int").numbers().equals(List.of(1L)))
            return false;
        tentative.add(number);
        onTentative.accept(attempt.connection().process());
        return true;
    }

    private static void enter(SqlAttempt attempt, long number, String kind, String detail) {
        attempt.execute(
                "INSERT INTO entries (number, kind, detail) VALUES ($1, $2, $3)",
                number,
                kind,
                detail);
    }

    private void transfer(SqlAttempt attempt, long number) {
        long from = run.random().between(1, ACCOUNTS);
        long to = from % ACCOUNTS + 1;
        long amount = run.random().between(1, 15);
        var _ = begin(attempt, number);
        String change =
                "UPDATE accounts SET balance = balance + $1, uses = uses + 1, used_at = now() WHERE id = $2";
        if (attempt.execute(change + " AND balance + $1 >= 0", -amount, from).count() == 0) {
            attempt.rollBackAtEnd();
            return;
        }
        attempt.pause();
        if (run.random().chance(0.2)) {
            attempt.execute("SAVEPOINT doubt");
            attempt.execute(change, 100L, to);
            attempt.execute("ROLLBACK TO doubt");
        }
        attempt.executeOnOneRow(change, amount, to);
        enter(attempt, number, "transfer", from + " " + to + " " + amount);
    }

    private void redeem(SqlAttempt attempt, long number) {
        long voucher = 1 + (run.nowNanos() / 1_000_000_000 + run.random().below(3)) % 1_000;
        var _ = begin(attempt, number);
        if (attempt.execute(
                                "UPDATE vouchers SET redeemed_by = $1 WHERE id = $2 AND redeemed_by IS NULL",
                                number,
                                voucher)
                        .count()
                == 0) attempt.rollBackAtEnd();
        enter(attempt, number, "voucher", Long.toString(voucher));
    }

    /// It draws the key of its entry in an earlier transaction, as some ORMs do.
    private void takeTicket(SqlAttempt attempt, long number) {
        long startNanos = run.nowNanos();
        List<String> key =
                attempt.execute("SELECT nextval('entries_id_seq'), capstan_is_tentative()")
                        .rows()
                        .getFirst();
        boolean isTentative = begin(attempt, number);
        attempt.allow(SqlState.INSUFFICIENT_PRIVILEGE);
        attempt.execute("SET LOCAL ROLE clerk");
        long ticket =
                attempt.execute("UPDATE counters SET tickets = tickets + 1 RETURNING tickets")
                        .numbers()
                        .getFirst();
        attempt.execute("SET LOCAL ROLE NONE");
        attempt.execute(
                "INSERT INTO entries (id, number, kind, detail) OVERRIDING SYSTEM VALUE VALUES ($1, $2, 'ticket', $3)",
                Long.valueOf(key.getFirst()),
                number,
                Long.toString(ticket));
        requireSameEpisode(attempt, isTentative, key.getLast(), startNanos);
    }

    /// Two charges would conflict, so the majority mostly pays.
    private void useBill(SqlAttempt attempt, long number) {
        boolean isTentative = begin(attempt, number);
        if (run.random().chance(isTentative ? 0.8 : 0.2))
            CheckedWrites.charge(attempt, currentName(), number);
        else CheckedWrites.pay(attempt, currentName());
        enter(attempt, number, "bill", "");
    }

    private void takeSeat(SqlAttempt attempt, long number) {
        var _ = begin(attempt, number);
        enter(attempt, number, "seat", CheckedWrites.takeSeat(attempt, run.random().nextBoolean()));
    }

    private void serve(SqlAttempt attempt, long number) {
        var _ = begin(attempt, number);
        CheckedWrites.serve(attempt, currentName());
        enter(attempt, number, "turn", "");
    }

    private void withdraw(SqlAttempt attempt, long number) {
        var _ = begin(attempt, number);
        CheckedWrites.withdraw(attempt, currentName());
        enter(attempt, number, "withdrawal", "");
    }

    /// It learns the key in an earlier transaction, as most applications do.
    private void react(SqlAttempt attempt, long number) {
        long startNanos = run.nowNanos();
        List<String> latest =
                attempt.execute("SELECT coalesce(max(id), 0), capstan_is_tentative() FROM entries")
                        .rows()
                        .getFirst();
        boolean isTentative = begin(attempt, number);
        attempt.execute(
                run.random().nextBoolean()
                        ? "INSERT INTO entries (number, kind, other) VALUES ($1, 'reaction', nullif($2, 0))"
                        : "INSERT INTO entries (number, kind, detail) VALUES ($1, 'mention', '[' || $2::bigint || ']')",
                number,
                Long.valueOf(latest.getFirst()));
        requireSameEpisode(attempt, isTentative, latest.getLast(), startNanos);
    }

    private void requireSameEpisode(
            SqlAttempt attempt, boolean isTentative, String wasTentative, long startNanos) {
        if (isTentative != Boolean.parseBoolean(wasTentative)
                || run.nowNanos() - startNanos > SAME_EPISODE_NANOS) attempt.rollBackAtEnd();
    }

    /// All sides want the same name for some seconds.
    private long currentName() {
        return run.nowNanos() / 8_000_000_000L;
    }

    private void join(SqlAttempt attempt, long number) {
        var _ = begin(attempt, number);
        attempt.execute(
                "INSERT INTO members VALUES ($1, $2, 0) ON CONFLICT DO NOTHING",
                currentName(),
                number);
        enter(attempt, number, "join", "");
    }

    /// It learns who the member is in an earlier transaction.
    private void credit(SqlAttempt attempt, long number) {
        long startNanos = run.nowNanos();
        List<List<String>> latest =
                attempt.execute(
                                "SELECT name, joined_by, capstan_is_tentative() FROM members ORDER BY name DESC LIMIT 1")
                        .rows();
        if (latest.isEmpty()) {
            join(attempt, number);
            return;
        }
        List<String> member = latest.getFirst();
        boolean isTentative = begin(attempt, number);
        if (attempt.execute(
                                "UPDATE members SET credit = credit + 1 WHERE name = $1",
                                Long.valueOf(member.getFirst()))
                        .count()
                == 0) attempt.rollBackAtEnd();
        enter(attempt, number, "credit", member.get(1));
        requireSameEpisode(attempt, isTentative, member.getLast(), startNanos);
    }

    private void takeFromShelf(SqlAttempt attempt, long number) {
        long shelf = 1 + currentName() % SHELVES;
        var _ = begin(attempt, number);
        String stock = readNewest(attempt, "stock, misses", "shelves", shelf).getFirst();
        attempt.executeOnOneRow(
                "MERGE INTO shelves USING (SELECT) one ON id = $1"
                        + " WHEN MATCHED AND stock > 0 THEN UPDATE SET stock = stock - 1"
                        + " WHEN MATCHED THEN UPDATE SET misses = misses + 1",
                shelf);
        enter(attempt, number, stock.equals("0") ? "miss" : "sale", Long.toString(shelf));
    }

    /// Its entry names the reader whom the trigger replaces.
    private void readNotice(SqlAttempt attempt, long number) {
        var _ = begin(attempt, number);
        attempt.execute("SET LOCAL app.number = " + number);
        String reader = readNewest(attempt, "reader, views", "notices", 1).getFirst();
        attempt.executeOnOneRow("UPDATE notices SET views = views + 1");
        enter(attempt, number, "notice", reader);
    }

    private void usePurse(SqlAttempt attempt, long number) {
        boolean deposits = run.random().chance(0.3);
        var _ = begin(attempt, number);
        attempt.executeOnOneRow(
                deposits
                        ? "UPDATE purses SET pending = pending + 1"
                        : "UPDATE purses SET paid = paid + pending, pending = 0");
        enter(attempt, number, deposits ? "deposit" : "payout", "");
    }

    /// Its entry names the keeper whom it replaces.
    private void appointKeeper(SqlAttempt attempt, long number) {
        var _ = begin(attempt, number);
        enter(
                attempt,
                number,
                "keeper",
                "keeper " + readNewest(attempt, "keeper, id", "purses", 1).getFirst());
        attempt.executeOnOneRow(
                "UPDATE purses SET keeper = (SELECT max(number) FROM entries WHERE number = $1)",
                number);
    }

    /// Each node raises a flag of its own for some seconds. Some of its transactions also write
    /// what all nodes write, and so are held.
    private void raiseFlag(SqlAttempt attempt, long number) {
        long flag = currentFlag(attempt);
        var _ = begin(attempt, number);
        attempt.executeOnOneRow(
                "UPDATE flags SET raised = true, used_at = $1 WHERE id = $2", number, flag);
        enter(attempt, number, "flag", Long.toString(flag));
        if (run.random().nextBoolean())
            attempt.execute("UPDATE vouchers SET redeemed_by = $1 WHERE id = 1000", number);
    }

    /// It leaves no entry, so it often changes nothing.
    private void raiseFlagQuietly(SqlAttempt attempt) {
        long flag = currentFlag(attempt);
        attempt.onOutcome(outcome -> {
            if (outcome == OperationOutcome.OK) raised.add(flag);
        });
        attempt.begin();
        attempt.execute(
                run.random().nextBoolean()
                        ? "UPDATE flags SET raised = true WHERE id = " + flag + " AND NOT raised"
                        : "SELECT raise_flag(" + flag + ")");
    }

    private long currentFlag(SqlAttempt attempt) {
        return 1L
                + Math.floorMod(
                        7 * currentName() + attempt.connection().process().nodeName().hashCode(),
                        FLAGS);
    }

    /// Those that held transactions without an entry would raise.
    private static List<Long> heldFlags(SqlAttempt attempt) {
        return attempt.execute(
                        "SELECT substring(statement FROM '[0-9]+')::bigint FROM capstan_tentative, capstan_held_statements(id) WHERE statement ~ 'NOT raised|raise_flag'")
                .numbers();
    }

    /// It locks the row and gets its values in a notice, which no replay compares. So only the
    /// rules for changed rows can hold the transaction.
    private static List<String> readNewest(
            SqlAttempt attempt, String columns, String table, Object id) {
        List<String> notices = new ArrayList<>();
        attempt.connection().onNotice(notice -> notices.add(notice.message()));
        attempt.execute(
                "DO $$ DECLARE seen text; BEGIN SELECT concat_ws(' ', "
                        + columns
                        + ") INTO seen FROM "
                        + table
                        + " WHERE id = "
                        + id
                        + " FOR UPDATE; RAISE NOTICE '%', seen; END $$");
        attempt.connection().onNotice(_ -> {});
        return List.of(notices.getLast().split(" ", -1));
    }

    /// The subquery lets it use the key. A scan would meet held entries.
    private void noteBalance(SqlAttempt attempt, long number) {
        var _ = begin(attempt, number);
        attempt.execute(
                "INSERT INTO entries (number, kind, detail) SELECT $1, 'balance', balance FROM accounts WHERE id = $2",
                number,
                run.random().between(1, ACCOUNTS));
        seen.put(number, readNewest(attempt, "detail", "entries", "(SELECT lastval())").getFirst());
    }

    /// Like an ORM it sends both columns, though it changes one. Its entry names the value that its
    /// client meant to replace.
    private void edit(SqlAttempt attempt, long number) {
        long document = run.random().between(1, DOCUMENTS);
        boolean ofTitle = run.random().nextBoolean();
        var _ = begin(attempt, number);
        attempt.execute("SET LOCAL app.number = " + number);
        List<String> old = readNewest(attempt, "title, body", "documents", document);
        String replaced = ofTitle ? "title " + old.getFirst() : "body " + old.getLast();
        attempt.execute("SET LOCAL app.replaced = '" + replaced + "'");
        attempt.executeOnOneRow(
                "UPDATE documents SET title = $1, body = $2 WHERE id = $3",
                ofTitle ? number : Long.parseLong(old.getFirst()),
                ofTitle ? Long.parseLong(old.getLast()) : number,
                document);
    }

    /// No snapshot shows half a transfer, on a side either.
    public void checkTotal(SqlAttempt attempt) {
        List<Long> total = attempt.execute("SELECT sum(balance) FROM accounts").numbers();
        if (total.getFirst() != ACCOUNTS * FIRST_BALANCE)
            run.report(ViolationCollector.ISOLATION, "the accounts have " + total + " together");
    }

    /// Some of these rewrite their table, which holds the tentative transactions that wrote it.
    public void changeSchema(SqlAttempt attempt, BooleanSupplier isCut) {
        String table = run.random().pick(List.of("accounts", "documents", "entries"));
        attempt.execute(
                switch (run.random().below(5)) {
                    case 4 ->
                            run.random().nextBoolean()
                                    ? "REVOKE UPDATE ON counters FROM PUBLIC"
                                    : "GRANT UPDATE ON counters TO PUBLIC";
                    case 0 ->
                            "ALTER TABLE "
                                    + table
                                    + " ADD COLUMN extra"
                                    + ++addedColumns
                                    + " int DEFAULT 1";
                    case 1 -> "CREATE INDEX ON " + table + " (id DESC)";
                    case 2 ->
                            "ALTER TABLE vouchers ALTER COLUMN redeemed_by TYPE bigint USING redeemed_by + 0";
                    default ->
                            "ALTER TABLE "
                                    + table
                                    + " SPLIT AT VALUES ("
                                    + (table.equals("entries") ? 144_010 : 3)
                                    + ")";
                });
        if (isCut.getAsBoolean()) attempt.markOnCommit(Mark.SCHEMA_CHANGED_DURING_CUT);
    }

    /// Retries or discards one held transaction.
    public void settle(SqlAttempt attempt) {
        attempt.allow(SqlState.OBJECT_NOT_IN_PREREQUISITE_STATE);
        attempt.allow(SqlState.UNDEFINED_OBJECT);
        SortedMap<Long, Long> held = held(attempt.connection());
        if (held.isEmpty()) return;
        long id = run.random().pick(List.copyOf(held.keySet()));
        if (run.random().chance(0.7)) {
            attempt.execute("SELECT * FROM capstan_retry($1)", id);
            run.mark(Mark.HELD_RETRIED);
            return;
        }
        // After a failure any of them may be gone.
        Set<Long> doubtful = new TreeSet<>(held.tailMap(id).values());
        doubtful.removeAll(discarded);
        discarded.addAll(doubtful);
        maybeDiscardedFlags.addAll(heldFlags(attempt));
        List<Long> gone = attempt.execute("SELECT capstan_discard($1, true)", id).numbers();
        held.forEach((other, number) -> {
            if (!gone.contains(other) && doubtful.contains(number)) discarded.remove(number);
        });
        run.mark(Mark.HELD_DISCARDED);
    }

    /// The numbers of the held transactions, by their ids.
    private static SortedMap<Long, Long> held(SqlConnection connection) {
        SortedMap<Long, Long> numbers = new TreeMap<>();
        for (List<String> row :
                connection
                        .execute(
                                "SELECT id, after FROM capstan_tentative, capstan_held_rows(id) WHERE column_name = 'number'")
                        .rows())
            numbers.put(Long.valueOf(row.getFirst()), Long.valueOf(row.getLast()));
        return numbers;
    }

    /// Call it when all sides are idle.
    public void audit(SqlAttempt attempt) {
        List<Long> held = List.copyOf(held(attempt.connection()).values());
        List<List<String>> causes =
                attempt.execute("SELECT cardinality(behind), detail FROM capstan_tentative").rows();
        Set<Long> lostFlags = new TreeSet<>(raised);
        lostFlags.removeAll(maybeDiscardedFlags);
        heldFlags(attempt).forEach(lostFlags::remove);
        var audit = new SqlAudit(attempt, true);
        audit.query("SELECT id FROM flags WHERE raised").numbers().forEach(lostFlags::remove);
        audit.require(
                lostFlags.isEmpty(),
                ViolationCollector.LOST_WRITE,
                () -> "these flags are neither raised nor held: " + lostFlags);
        List<List<String>> entries = audit.query("SELECT number, kind, detail FROM entries").rows();
        auditNumbers(
                audit, entries.stream().map(row -> Long.valueOf(row.getFirst())).toList(), held);
        for (List<String> entry : entries) {
            String told = seen.getOrDefault(Long.valueOf(entry.getFirst()), entry.getLast());
            audit.require(
                    told.equals(entry.getLast()),
                    ViolationCollector.LOST_WRITE,
                    () -> "the client of the entry " + entry + " saw the value " + told);
        }
        for (List<String> cause : causes) {
            if (!cause.getFirst().equals("0")) audit.mark(Mark.HELD_BEHIND_ANOTHER);
            audit.require(
                    !cause.getLast().contains("entries_pkey"),
                    ViolationCollector.SEQUENCE,
                    () -> "two sides gave out one key: " + cause.getLast());
        }
        auditRows(audit);
        CheckedWrites.audit(audit);
        audit.checkDatabase();
    }

    private void auditNumbers(SqlAudit audit, List<Long> applied, List<Long> held) {
        outcomes.forEach((number, outcome) -> {
            int effects = Collections.frequency(applied, number);
            int holds = Collections.frequency(held, number);
            int least = outcome == OperationOutcome.OK && !discarded.contains(number) ? 1 : 0;
            int most = outcome == OperationOutcome.FAIL ? 0 : 1;
            audit.require(
                    effects + holds >= least
                            && effects + holds <= most
                            && (holds == 0 || tentative.contains(number)),
                    ViolationCollector.LOST_WRITE,
                    () ->
                            "transaction "
                                    + number
                                    + (tentative.contains(number) ? ", a tentative one," : "")
                                    + " ended as "
                                    + outcome
                                    + ", is applied "
                                    + effects
                                    + " times, and held "
                                    + holds
                                    + " times");
            if (tentative.contains(number) && effects + holds > 0)
                audit.mark(effects > 0 ? Mark.TENTATIVE_APPLIED : Mark.TENTATIVE_HELD);
        });
    }

    private static void auditRows(SqlAudit audit) {
        requireNone(
                audit,
                "these accounts do not follow from their transfers",
                "SELECT * FROM (SELECT a.id, balance, uses, count(e.id) AS transfers, "
                        + FIRST_BALANCE
                        + " + coalesce(sum(split_part(detail, ' ', 3)::int * CASE split_part(detail, ' ', 1) WHEN a.id::text"
                        + " THEN -1 ELSE 1 END), 0) AS total FROM accounts a LEFT JOIN entries e ON kind = 'transfer'"
                        + " AND a.id::text IN (split_part(detail, ' ', 1), split_part(detail, ' ', 2)) GROUP BY 1, 2, 3) sums"
                        + " WHERE balance <> total OR balance < 0 OR uses <> transfers");
        requireNone(
                audit,
                "these vouchers or tickets were given twice",
                "SELECT kind, detail FROM entries WHERE kind IN ('voucher', 'ticket') GROUP BY 1, 2 HAVING count(*) > 1");
        requireNone(
                audit,
                "two edits have replaced each of these values",
                "SELECT detail FROM entries WHERE kind IN ('edit', 'notice', 'keeper') GROUP BY 1 HAVING count(*) > 1");
        requireNone(
                audit,
                "these replaced values are back",
                "SELECT detail FROM entries, documents d WHERE kind = 'edit'"
                        + " AND detail IN (d.id || ' title ' || title, d.id || ' body ' || body)");
        requireNone(
                audit,
                "the counter does not fit the tickets",
                "SELECT tickets FROM counters WHERE (tickets, tickets) <>"
                        + " (SELECT count(*), coalesce(max(detail::bigint), 0) FROM entries WHERE kind = 'ticket')");
        requireNone(
                audit,
                "these reactions refer to no entry",
                "SELECT number, other FROM entries WHERE other NOT IN (SELECT id FROM entries)");
        requireNone(
                audit,
                "these mentions refer to no entry",
                "SELECT number, detail FROM entries WHERE kind = 'mention' AND detail <> '[0]' AND detail NOT IN (SELECT '[' || id || ']' FROM entries)");
        requireNone(
                audit,
                "the purse does not follow from its deposits",
                "SELECT * FROM purses WHERE pending + paid <> (SELECT count(*) FROM entries WHERE kind = 'deposit')");
        requireNone(
                audit,
                "these flags have an entry, but are not raised",
                "SELECT number, detail FROM entries, flags f WHERE kind = 'flag' AND detail = f.id::text AND NOT raised");
        requireNone(
                audit,
                "these members have credits that were meant for others",
                "SELECT * FROM members WHERE credit <>"
                        + " (SELECT count(*) FROM entries WHERE kind = 'credit' AND detail = joined_by::text)");
        requireNone(
                audit,
                "these shelves do not follow from their sales and misses",
                "SELECT * FROM shelves s WHERE (1 - stock, misses) <>"
                        + " (SELECT count(*) FILTER (WHERE kind = 'sale'), count(*) FILTER (WHERE kind = 'miss')"
                        + " FROM entries WHERE kind IN ('sale', 'miss') AND detail = s.id::text)");
    }

    static void requireNone(SqlAudit audit, String what, String query) {
        List<List<String>> rows = audit.query(query).rows();
        audit.require(rows.isEmpty(), ViolationCollector.ISOLATION, () -> what + ": " + rows);
    }
}
