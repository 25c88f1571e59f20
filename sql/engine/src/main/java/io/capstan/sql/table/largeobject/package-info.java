/// PostgreSQL's large objects, and the descriptors that a transaction has opened.
@NullMarked
package io.capstan.sql.table.largeobject;

import org.jspecify.annotations.NullMarked;
