# Rows of transactions.sh to a table of medians, with the ratios to single puts. Needs statistics.awk.
BEGIN { FS = "\t" }

{
    cell = $1 " | " $3
    if (!(cell in throughput)) cell_at[++cells] = cell
    throughput[cell] = throughput[cell] " " $4
    for (column = 5; column <= 8; column++) figures[cell, column] = figures[cell, column] " " $column
    if ($9 != "0") errors[cell] = errors[cell] " " $9
}

END {
    print "| operation | system | ops/s | least to most | p50 ms | p99 ms | servers' CPU s/1,000 | client's | × puts, one shard | × puts, three shards |"
    print "| --- | --- | --- | --- | --- | --- | --- | --- | --- | --- |"
    for (c = 1; c <= cells; c++) {
        cell = cell_at[c]
        rate = median(throughput[cell])
        printf "| %s | %s | %s |", cell, thousands(rate), spread(throughput[cell])
        for (column = 5; column <= 8; column++) printf " %s |", figure(figures[cell, column], column < 7 ? "%.2f" : "%.3f")
        printf " %.3f | %.3f |%s\n", ratio(throughput[cell], throughput["put | capstan"]), ratio(throughput[cell], throughput["put | capstan/three"]),
            (cell in errors) ? " errors:" errors[cell] : ""
    }
}
