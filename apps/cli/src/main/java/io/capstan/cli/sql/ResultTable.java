package io.capstan.cli.sql;

import io.capstan.sql.type.SqlType;
import java.sql.ResultSet;
import java.sql.ResultSetMetaData;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.postgresql.jdbc.PgResultSet;

/// The rows of a result, as the text that the server sent. Null is NULL.
record ResultTable(List<Column> columns, List<List<@Nullable String>> rows) {
    /// A column with the name of its type, such as `int4`.
    record Column(String name, String type) {
        private static final List<String> NUMBERS =
                List.of("int2", "int4", "int8", "oid", "numeric", "float4", "float8");

        boolean isNumber() {
            return NUMBERS.contains(type);
        }
    }

    static ResultTable read(ResultSet result) throws SQLException {
        List<Column> columns = new ArrayList<>();
        ResultSetMetaData metadata = result.getMetaData();
        for (int i = 1; i <= metadata.getColumnCount(); i++) {
            // The driver's own type names would cost a query to the catalog.
            int oid = result.unwrap(PgResultSet.class).getColumnOID(i);
            columns.add(
                    new Column(
                            metadata.getColumnLabel(i),
                            SqlType.byOid(oid).map(SqlType::name).orElse("")));
        }
        List<List<@Nullable String>> rows = new ArrayList<>();
        while (result.next()) {
            List<@Nullable String> row = new ArrayList<>();
            for (int i = 1; i <= columns.size(); i++) row.add(result.getString(i));
            rows.add(row);
        }
        return new ResultTable(columns, rows);
    }
}
