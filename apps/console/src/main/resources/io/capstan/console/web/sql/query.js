// Runs a page's own SQL with the rights of its viewer.
import { post } from '../api.js';

/** How often such a page asks again. */
const REFRESH_MILLIS = 5000;

/** A number that changes whenever a page should ask again. */
export const refreshes = cluster => Math.floor(cluster.timeMillis / REFRESH_MILLIS);

/**
 * The rows of the last statement, as objects of texts, and the warnings about nodes that did not answer.
 * @type {(sql: string) => Promise<{rows: Record<string, ?string>[], count: number, notices: string[]}>}
 */
export async function query(sql) {
  const { error, results, notices } = await post('sql', { database: 'capstan', sql });
  if (error) throw new Error(error);
  const { columns, rows, count } = results.at(-1);
  return { rows: rows.map(row => Object.fromEntries(columns.map((name, i) => [name, row[i]]))), count, notices };
}
