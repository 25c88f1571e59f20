package io.capstan.sql.plan;

import io.capstan.sql.type.SqlType;

/// A column of a result. `tableOid` and `columnNumber` are 0 unless it is a column of a relation.
public record OutputColumn(String name, SqlType type, int tableOid, int columnNumber) {}
