package io.capstan.sql.ddl;

import io.capstan.sql.error.SqlException;
import io.capstan.sql.syntax.Ddl;
import io.capstan.sql.syntax.ObjectDdl;

/// Passes each family of [Ddl.Open] statements to the code that runs it.
final class OpenStatements {
    private OpenStatements() {}

    static void run(Ddl.Open statement, SchemaEdit edit) {
        switch (statement) {
            // Types and collations

            // Routines

            // Triggers and views

            // Tables

            // Privileges

            // Text search

            // Others
            case ObjectDdl generic -> new ObjectChanges(edit).run(generic);
            default -> throw SqlException.unsupported(statement.command());
        }
    }
}
