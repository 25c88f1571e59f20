package io.capstan.cql.statement;

import static io.capstan.cql.error.CqlException.check;

import io.capstan.core.access.Grant;
import io.capstan.cql.schema.Schema;
import io.capstan.cql.schema.Table;
import io.capstan.cql.syntax.Expression;
import io.capstan.cql.syntax.QualifiedName;
import io.capstan.cql.syntax.Statement;
import io.capstan.cql.syntax.Statement.BatchKind;
import io.capstan.cql.term.Markers;
import io.capstan.cql.term.Scope;
import io.capstan.cql.term.Term;
import io.capstan.cql.term.TermCompiler;
import io.capstan.cql.term.Values;
import io.capstan.cql.type.Scalar;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A batch, written as `BEGIN BATCH` or sent as the protocol's own message.
public final class BatchPlan implements Plan {
    private final BatchKind kind;
    private final List<ModificationPlan> statements;
    private final @Nullable Term timestamp;

    /// The values of each statement; null if all share those of the request.
    private final @Nullable List<Values> values;

    private final boolean conditional;

    public static BatchPlan of(Statement.Batch batch, Schema schema, Markers markers) {
        List<ModificationPlan> statements =
                batch.statements().stream()
                        .map(each -> new ModificationPlan(each, schema, markers))
                        .toList();
        check(batch.using().ttl() == null, "Global TTL on the BATCH statement is not supported.");
        Expression given = batch.using().timestamp();
        Table table =
                statements.isEmpty()
                        ? schema.require(new QualifiedName("system", "local"))
                        : statements.getFirst().table;
        Term timestamp =
                given == null
                        ? null
                        : new TermCompiler(schema.require(table.keyspace()), table, markers)
                                .compile(given, "[timestamp]", Scalar.BIGINT);
        return new BatchPlan(batch.kind(), statements, timestamp, null);
    }

    public BatchPlan(
            BatchKind kind,
            List<ModificationPlan> statements,
            @Nullable Term timestamp,
            @Nullable List<Values> values) {
        this.kind = kind;
        this.statements = statements;
        this.timestamp = timestamp;
        this.values = values;
        conditional = statements.stream().anyMatch(each -> each.guard.isPresent());
        long counters = statements.stream().filter(each -> each.table.hasCounters()).count();
        if (timestamp != null) {
            check(!conditional, "Cannot provide custom timestamp for conditional BATCH");
            check(kind != BatchKind.COUNTER, "Cannot provide custom timestamp for counter BATCH");
            check(
                    statements.stream().allMatch(each -> each.timestamp == null),
                    "Timestamp must be set either on BATCH or individual statements");
            check(counters == 0, "Cannot provide custom timestamp for a BATCH containing counters");
        }
        check(
                kind != BatchKind.COUNTER || counters == statements.size(),
                "Cannot include non-counter statement in a counter batch");
        check(
                kind != BatchKind.LOGGED || counters == 0,
                "Cannot include a counter statement in a logged batch");
        check(
                counters == 0 || counters == statements.size(),
                "Counter and non-counter mutations cannot exist in the same batch");
        check(
                !conditional
                        || statements.stream().map(each -> each.stored.name()).distinct().count()
                                == 1,
                "Batch with conditions cannot span multiple tables");
    }

    @Override
    public List<Grant> grants() {
        return statements.stream().flatMap(each -> each.grants().stream()).distinct().toList();
    }

    @Override
    public List<Integer> routingMarkers() {
        return statements.isEmpty() ? List.of() : statements.getFirst().routingMarkers();
    }

    @Override
    public void run(Execution execution) {
        var writes = new ArrayList<Write>();
        for (ModificationPlan statement : statements) {
            writes.add(
                    new Write(
                            statement,
                            new Scope(
                                    values == null
                                            ? execution.options().values()
                                            : values.get(writes.size()),
                                    execution.environment())));
        }
        if (conditional) {
            new ConditionalRun(writes, true, execution).start();
            return;
        }
        long shared =
                ModificationPlan.timestamp(
                        timestamp,
                        new Scope(execution.options().values(), execution.environment()),
                        WriteRun.defaultTimestamp(execution));
        new WriteRun(writes, kind == BatchKind.LOGGED, shared, execution).start();
    }
}
