/// Collects the statistics of tables, stores them, and keeps them current.
///
/// Sessions use [SessionStatistics], a node's background job is [AutoAnalyzer], and both share the
/// node's [StatisticsCache]. Statistics only choose between plans with equal results, so they may
/// be old, approximate or absent, and a failure to read or count them fails no statement.
@NullMarked
package io.capstan.sql.table.statistics;

import org.jspecify.annotations.NullMarked;
