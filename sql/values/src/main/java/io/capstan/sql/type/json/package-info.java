/// JSON documents: their tree, parser, text and order.
@NullMarked
package io.capstan.sql.type.json;

import org.jspecify.annotations.NullMarked;
