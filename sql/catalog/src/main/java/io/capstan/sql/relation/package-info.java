/// What a query needs of tables and views: their columns and indexes when it is planned, their rows
/// and row locks when it runs. Stored tables and the system catalogs implement these interfaces.
@NullMarked
package io.capstan.sql.relation;

import org.jspecify.annotations.NullMarked;
