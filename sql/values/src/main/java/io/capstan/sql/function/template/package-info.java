/// `to_char`, `to_date` and `to_timestamp`, which print and read values by a template.
@NullMarked
package io.capstan.sql.function.template;

import org.jspecify.annotations.NullMarked;
