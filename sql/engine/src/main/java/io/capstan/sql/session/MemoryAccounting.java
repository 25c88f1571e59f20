package io.capstan.sql.session;

import io.capstan.sql.api.PreparedStatement;
import io.capstan.sql.error.Notice;
import io.capstan.sql.memory.SessionMemory;
import io.capstan.sql.memory.SqlMemory;
import io.capstan.sql.memory.StatementMemory;
import io.capstan.sql.parser.Parser;
import io.capstan.sql.parser.StatementText;
import io.capstan.sql.syntax.Dml;
import io.capstan.sql.syntax.Query;
import io.capstan.sql.syntax.Statement;
import io.capstan.sql.table.transaction.SqlTransaction;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Counts what a session keeps between statements: parsed text, prepared statements, portals and
/// cursors. It also decides when a statement's own memory ends: not before its last row is
/// computed.
final class MemoryAccounting {
    /// The syntax tree and the plan, as measured for long lists of values and conditions.
    private static final int BYTES_PER_TOKEN = 160;

    private static final int BYTES_PER_CHARACTER = 4;
    private static final int BYTES_PER_STATEMENT = 1 << 10;

    /// The tokens of a shorter text are guessed, not counted.
    private static final int MIN_COUNTED_LENGTH = 4 << 10;

    private static final int CHARACTERS_PER_TOKEN = 4;

    private final SessionMemory memory;
    private final Cursors cursors;
    private final VariantMemory variants;
    private final PendingNotifications notifications;
    private final List<StatementPortal> portals = new ArrayList<>();
    private final SequencedMap<String, PreparedStatement> named = new LinkedHashMap<>();
    private final Map<PreparedStatement, Long> namedSizes = new LinkedHashMap<>();
    private long namedBytes;
    private @Nullable PreparedStatement unnamed;
    private long unnamedBytes;
    private long cursorBytes;
    private long sharedPlanBytes;

    /// The protocol may still give it a name.
    private @Nullable PreparedStatement latest;

    private long latestBytes;
    private long textBytes;
    private int statementsInText = 1;
    private @Nullable StatementResult result;

    MemoryAccounting(SqlMemory node, TransactionState state) {
        cursors = state.cursors();
        notifications = state.notifications().pending();
        memory =
                new SessionMemory(
                        CountedFiles.of(node, state.counters()), () -> heapBytes(state.started()));
        variants = new VariantMemory(memory);
    }

    private static long heapBytes(@Nullable SqlTransaction transaction) {
        return transaction == null ? 0 : transaction.heapBytes();
    }

    StatementMemory statement() {
        return memory.statement();
    }

    VariantMemory variants() {
        return variants;
    }

    /// False for a statement that has been dropped, although a portal may still run it.
    boolean keeps(PreparedStatement statement) {
        return statement.equals(latest)
                || statement.equals(unnamed)
                || namedSizes.containsKey(statement);
    }

    boolean lacksForNow(long bytes) {
        return memory.lacksForNow(bytes);
    }

    boolean hasAmpleRoom() {
        return memory.hasAmpleRoom();
    }

    void countSharedPlans(long bytes) {
        sharedPlanBytes = bytes;
    }

    /// For a short text.
    static long statementBytes(String text) {
        return BYTES_PER_STATEMENT
                + (long) text.length()
                        * (BYTES_PER_TOKEN / CHARACTERS_PER_TOKEN + BYTES_PER_CHARACTER);
    }

    /// The session's named statements. Whoever adds one has just reported it as [#prepared].
    Map<String, PreparedStatement> namedStatements() {
        return named;
    }

    /// Charges for the trees of a text before they exist.
    List<Statement> parse(String text, Consumer<Notice> notices, Consumer<StatementText> texts) {
        textBytes = 0;
        recount();
        long tokens =
                text.length() < MIN_COUNTED_LENGTH
                        ? text.length() / CHARACTERS_PER_TOKEN
                        : Parser.countTokens(text);
        textBytes =
                keepIfLarge(tokens * BYTES_PER_TOKEN + (long) text.length() * BYTES_PER_CHARACTER);
        List<Statement> statements = Parser.parse(text, notices, texts);
        statementsInText = Math.max(1, statements.size());
        return statements;
    }

    /// The same for a text that a routine has computed.
    List<Statement> parseNested(String text, Consumer<Notice> notices) {
        if (text.length() >= MIN_COUNTED_LENGTH)
            statement()
                    .chargePeak(
                            (long) Parser.countTokens(text) * BYTES_PER_TOKEN
                                    + (long) text.length() * BYTES_PER_CHARACTER);
        return Parser.parse(text, notices);
    }

    /// What is put aside while a statement runs inside another.
    record Enclosing(StatementMemory memory, @Nullable StatementResult result) {}

    Enclosing beginNested() {
        return new Enclosing(memory.beginNested(), result);
    }

    void endNested(Enclosing enclosing) {
        memory.endNested(enclosing.memory());
        result = enclosing.result();
    }

    /// A routine opens, moves and closes cursors long before its statement ends and all is counted
    /// anew.
    void chargeCursors() {
        long bytes = cursors.declaredBytes();
        if (bytes != cursorBytes) memory.keep(bytes - cursorBytes);
        cursorBytes = bytes;
    }

    private long keepIfLarge(long bytes) {
        if (bytes > StatementMemory.NEGLIGIBLE_BYTES) memory.keep(bytes);
        return bytes;
    }

    /// A statement of the latest text is about to outlast it. Commands are never refused, because a
    /// driver also prepares the ones that release memory.
    PreparedStatement prepared(Statement syntax, PreparedStatement statement) {
        long bytes = textBytes / statementsInText;
        if (statementsInText == 1) textBytes = 0;
        recount();
        if (syntax instanceof Query || syntax instanceof Dml)
            memory.keep(BYTES_PER_STATEMENT + bytes);
        latest = statement;
        latestBytes = BYTES_PER_STATEMENT + bytes;
        return statement;
    }

    /// A simple query takes the place of the unnamed statement.
    void dropUnnamed() {
        if (unnamed != null) variants.release(unnamed);
        unnamed = null;
        unnamedBytes = 0;
    }

    void opened(StatementPortal portal) {
        var _ = keepIfLarge(portal.heldBytes());
        portals.add(portal);
    }

    void ended(StatementPortal portal) {
        portals.remove(portal);
        recount();
    }

    /// The running statement computes these rows while they are read.
    void computes(StatementResult rows) {
        result = rows;
        rows.chargeTo(memory.statement());
    }

    boolean isComputing() {
        return result != null && result.isComputing();
    }

    /// No earlier statement computes rows any more.
    void beginAttempt() {
        result = null;
        memory.endStatement();
    }

    /// The client has sent all statements that belong together, or one has failed.
    void endText() {
        textBytes = 0;
        recount();
    }

    /// Call it whenever a statement stops, for now or for good.
    void recount() {
        if (!isComputing()) {
            result = null;
            memory.endStatement();
        }
        countNamed();
        cursorBytes = cursors.declaredBytes();
        long bytes = textBytes + namedBytes + unnamedBytes + cursorBytes + sharedPlanBytes;
        bytes += notifications.sizeBytes() + variants.totalBytes();
        for (int i = 0; i < portals.size(); i++) bytes += portals.get(i).heldBytes();
        memory.recount(bytes);
    }

    private void countNamed() {
        if (latest != null && !named.isEmpty() && latest.equals(named.lastEntry().getValue())) {
            namedSizes.put(latest, latestBytes);
            namedBytes += latestBytes;
        } else if (latest != null) {
            dropUnnamed();
            unnamed = latest;
            unnamedBytes = latestBytes;
        }
        latest = null;
        if (namedSizes.size() <= named.size()) return;
        namedSizes.keySet().retainAll(new LinkedHashSet<>(named.values()));
        variants.releaseIf(
                owner -> owner instanceof PreparedStatement statement && !keeps(statement));
        namedBytes = namedSizes.values().stream().mapToLong(Long::longValue).sum();
    }

    void close() {
        memory.close();
    }
}
