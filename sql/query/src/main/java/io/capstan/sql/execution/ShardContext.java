package io.capstan.sql.execution;

import io.capstan.kernel.memory.NodeMemory;
import io.capstan.kernel.port.RowProgramRunner;
import io.capstan.sql.error.Notice;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.function.FunctionContext;
import io.capstan.sql.memory.SessionMemory;
import io.capstan.sql.memory.SqlMemory;
import io.capstan.sql.memory.StatementMemory;
import io.capstan.sql.relation.Need;
import io.capstan.sql.relation.StatementContext;
import io.capstan.sql.type.TextStyle;
import io.capstan.sql.type.TypeKind;
import java.time.ZoneId;

/// What a program has at a shard in place of a session: a little memory, and the time of its part.
/// All else fails, so that the shard declines the part rather than guess a time zone.
final class ShardContext implements StatementContext, FunctionContext {
    /// A program that needs more is declined.
    private static final long MAX_BYTES = 16 << 20;

    private final RowProgramRunner.Rows rows;
    private final StatementMemory memory;
    private long usedBytes;

    ShardContext(RowProgramRunner.Rows rows) {
        this.rows = rows;
        memory =
                new SessionMemory(
                                new SqlMemory(
                                        new NodeMemory(MAX_BYTES, bytes -> usedBytes += bytes)),
                                () -> 0)
                        .statement();
    }

    @Override
    public FunctionContext functions() {
        return this;
    }

    @Override
    public long memoryLimitBytes() {
        return MAX_BYTES;
    }

    @Override
    public StatementMemory memory() {
        return memory;
    }

    @Override
    public void checkInterrupt() {
        rows.checkTime();
    }

    @Override
    public void reserveValue(long bytes) {
        memory.chargePeak(bytes);
    }

    @Override
    public void require(Need need) {
        throw noSession();
    }

    @Override
    public void notice(Notice notice) {
        throw noSession();
    }

    @Override
    public ZoneId timeZone() {
        throw noSession();
    }

    @Override
    public TextStyle style() {
        throw noSession();
    }

    @Override
    public long transactionUnixMicros() {
        throw noSession();
    }

    @Override
    public long statementUnixMicros() {
        throw noSession();
    }

    @Override
    public long clockUnixMicros() {
        throw noSession();
    }

    @Override
    public long randomLong() {
        throw noSession();
    }

    @Override
    public String objectName(TypeKind kind, long oid) {
        throw noSession();
    }

    @Override
    public long objectId(TypeKind kind, String name) {
        throw noSession();
    }

    @Override
    public <T> T service(Class<T> type) {
        throw noSession();
    }

    private static SqlException noSession() {
        return SqlException.unsupported("using the session at a shard");
    }
}
