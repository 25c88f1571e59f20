# The figures of rounds.sh to a table of medians, with the ratios to the first case. Needs statistics.awk.
BEGIN { FS = "\t" }

{
    if (!($1 in figures)) case_at[++cases] = $1
    figures[$1] = figures[$1] " " $2
}

END {
    printf "| case | %s, median | all rounds | ratio |\n", unit
    print "| --- | --- | --- | --- |"
    for (c = 1; c <= cases; c++) {
        values = figures[case_at[c]]
        middle = median(values)
        printf "| %s | %s |%s | %.2f |\n", case_at[c], (middle < 1000 ? sprintf("%.2f", middle) : thousands(middle)),
            values, ratio(values, figures[case_at[1]])
    }
}
