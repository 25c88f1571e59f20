/// DynamoDB's attribute values and items: their rules, sizes, stored bytes and JSON form, and the
/// errors of the API.
@NullMarked
package io.capstan.dynamo.value;

import org.jspecify.annotations.NullMarked;
