/// DynamoDB's expression languages: conditions, updates and projections, with their parser, meaning
/// and bytes.
@NullMarked
package io.capstan.dynamo.expression;

import org.jspecify.annotations.NullMarked;
