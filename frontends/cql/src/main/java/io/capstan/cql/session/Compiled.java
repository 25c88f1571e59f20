package io.capstan.cql.session;

import io.capstan.cql.schema.Schema;
import io.capstan.cql.statement.BatchPlan;
import io.capstan.cql.statement.ModificationPlan;
import io.capstan.cql.statement.Plan;
import io.capstan.cql.statement.Response;
import io.capstan.cql.statement.SelectPlan;
import io.capstan.cql.syntax.Definition;
import io.capstan.cql.syntax.Statement;
import io.capstan.cql.term.Markers;
import io.capstan.cql.term.Slot;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A statement as it was checked against one version of the schema. Only statements on rows have a
/// `plan`.
record Compiled(
        Statement statement, Schema schema, @Nullable Plan plan, List<Markers.Variable> variables) {
    static Compiled of(Statement statement, Schema schema) {
        var markers = new Markers();
        Plan plan =
                switch (statement) {
                    case Statement.Select select -> new SelectPlan(select, schema, markers);
                    case Statement.Modification modification ->
                            new ModificationPlan(modification, schema, markers);
                    case Statement.Batch batch -> BatchPlan.of(batch, schema, markers);
                    case Definition _,
                            Statement.Use _,
                            Statement.Truncate _,
                            Statement.Describe _ ->
                            null;
                };
        return new Compiled(statement, schema, plan, markers.variables());
    }

    Response.@Nullable Heading heading() {
        return plan instanceof SelectPlan select ? select.heading() : null;
    }

    /// The columns of `SELECT *` change with the table, and version 4 cannot tell a client so.
    boolean maySkipHeading() {
        return statement instanceof Statement.Select select && !select.selectors().isEmpty();
    }

    List<Slot> slots() {
        return variables.stream().map(Markers.Variable::slot).toList();
    }
}
