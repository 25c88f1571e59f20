package io.capstan.sql.ddl;

import io.capstan.sql.error.SqlException;
import io.capstan.sql.syntax.AccessDdl;
import io.capstan.sql.syntax.AggregateDdl;
import io.capstan.sql.syntax.AlterTables;
import io.capstan.sql.syntax.CollationDdl;
import io.capstan.sql.syntax.CreateTrigger;
import io.capstan.sql.syntax.Ddl;
import io.capstan.sql.syntax.MaterializedViewDdl;
import io.capstan.sql.syntax.ObjectDdl;
import io.capstan.sql.syntax.PolicyDdl;
import io.capstan.sql.syntax.PublicationDdl;
import io.capstan.sql.syntax.RoutineDdl;
import io.capstan.sql.syntax.SearchDdl;
import io.capstan.sql.syntax.TuningDdl;
import io.capstan.sql.syntax.TypeDdl;

/// Passes each family of [Ddl.Open] statements to the code that runs it.
final class OpenStatements {
    private OpenStatements() {}

    static void run(Ddl.Open statement, SchemaEdit edit) {
        switch (statement) {
            // Types and collations
            case CollationDdl collation -> new Collations(edit).run(collation);
            case TypeDdl type -> new TypeStatements(edit).run(type);

            // Routines
            case RoutineDdl routine -> new Routines(edit).run(routine);
            case AggregateDdl.CreateAggregate create -> new Aggregates(edit, create).create();
            case AggregateDdl.CreateOperator create -> new Operators(edit).create(create);

            // Triggers and views
            case CreateTrigger create -> new TriggerCreation(edit, create).run();

            // Tables
            case AlterTables alter -> new TableGroup(edit, alter).alter();
            case TuningDdl.Cluster cluster -> new Tuning(edit).cluster(cluster);
            case TuningDdl.CreateStatistics create -> new StatisticsObjects(edit).create(create);
            case TuningDdl.SetStatisticsTarget set -> new StatisticsObjects(edit).setTarget(set);
            case MaterializedViewDdl.Refresh refresh ->
                    new MaterializedViews(edit).refresh(refresh);

            // Privileges
            case PolicyDdl policy -> new Policies(edit).run(policy);
            case AccessDdl access -> new Owners(edit).run(access);

            // Text search
            case SearchDdl search -> new SearchDefinitions(edit).run(search);

            // Others
            case PublicationDdl publication -> new Publications(edit).run(publication);
            case ObjectDdl generic -> new ObjectChanges(edit).run(generic);
            default -> throw SqlException.unsupported(statement.command());
        }
    }
}
