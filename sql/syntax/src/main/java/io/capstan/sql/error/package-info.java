/// The errors and notices that SQL clients receive, with PostgreSQL's codes and fields.
@NullMarked
package io.capstan.sql.error;

import org.jspecify.annotations.NullMarked;
