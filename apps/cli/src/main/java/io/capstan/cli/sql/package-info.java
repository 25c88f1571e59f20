/// `capstan sql`: a SQL shell and script runner. It is an ordinary JDBC client of the SQL port.
@NullMarked
package io.capstan.cli.sql;

import org.jspecify.annotations.NullMarked;
