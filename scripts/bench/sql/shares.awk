# The figures of ../beside-postgres.sh to a table of medians, with Capstan's share of PostgreSQL's speed. Needs ../statistics.awk.
BEGIN { FS = "\t" }

{
    if (!($2 in unit)) name_at[++names] = $2
    unit[$2] = $3
    figures[$1, $2] = figures[$1, $2] " " $4
}

function cell(values) {
    return thousands(median(values)) " (" spread(values) ")"
}

END {
    printf "| work | unit | PostgreSQL%s | Capstan on %s | share |\n", (nodes > 1 ? " with two replicas" : ""),
        (nodes > 1 ? "three nodes" : "one node")
    print "| --- | --- | ---: | ---: | ---: |"
    for (n = 1; n <= names; n++) {
        name = name_at[n]
        theirs = figures["PostgreSQL", name]
        ours = figures["Capstan", name]
        share = unit[name] == "ms" ? ratio(theirs, ours) : ratio(ours, theirs)
        printf "| %s | %s | %s | %s | %.2f |\n", name, unit[name], cell(theirs), cell(ours), share
        if (name ~ /^analytic /) { logarithms += log(share); queries++ }
    }
    if (queries) printf "| analytic, geometric mean | | | | %.2f |\n", exp(logarithms / queries)
    print ""
}
