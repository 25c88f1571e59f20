/// DynamoDB's JSON API on Capstan's tables.
@NullMarked
package io.capstan.dynamo;

import org.jspecify.annotations.NullMarked;
