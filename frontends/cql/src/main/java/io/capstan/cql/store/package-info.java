/// The rows of CQL's tables: [RowStore] is what statements call, [ClusterRowStore] carries it out
/// on tables with `conflict=cells`. Keys and values are bytes here; types belong to the callers.
@NullMarked
package io.capstan.cql.store;

import org.jspecify.annotations.NullMarked;
