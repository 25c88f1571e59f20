/// The parameters of DynamoDB's requests: their constraints, and the expressions that they or their
/// legacy forms state.
@NullMarked
package io.capstan.dynamo.request;

import org.jspecify.annotations.NullMarked;
