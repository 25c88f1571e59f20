/// How the values of columns become the cells and index entries of the store, and back.
@NullMarked
package io.capstan.cql.row;

import org.jspecify.annotations.NullMarked;
