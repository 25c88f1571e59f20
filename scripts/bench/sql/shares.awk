# The figures of ../beside-postgres.sh or ../large-data.sh to a table of medians, with Capstan's share of PostgreSQL's speed.
# Needs ../statistics.awk.
BEGIN { FS = "\t" }

{
    if (!($2 in unit)) name_at[++names] = $2
    unit[$2] = $3
    figures[$1, $2] = figures[$1, $2] " " $4
}

function cell(values) {
    return thousands(median(values)) (values ~ /. / ? " (" spread(values) ")" : "")
}

function speed_beside(other, name) {
    if (unit[name] ~ /^[mn]s$/) return ratio(figures[other, name], figures["Capstan", name])
    return ratio(figures["Capstan", name], figures[other, name])
}

END {
    printf "| work | unit | PostgreSQL%s | Capstan on %s |%s share |\n", (nodes > 1 ? " with two replicas" : ""),
        (nodes > 1 ? "three nodes" : "one node"), (release ? " release " release " | beside it |" : "")
    print "| --- | --- | ---: | ---: | ---: |" (release ? " ---: | ---: |" : "")
    for (n = 1; n <= names; n++) {
        name = name_at[n]
        share = speed_beside("PostgreSQL", name)
        printf "| %s | %s | %s | %s |", name, unit[name], cell(figures["PostgreSQL", name]), cell(figures["Capstan", name])
        if (release) printf " %s | %.2f |", cell(figures["Release", name]), speed_beside("Release", name)
        printf " %.2f |\n", share
        if (name ~ /^analytic /) { logarithms += log(share); queries++ }
    }
    if (queries) printf "| analytic, geometric mean | | | |%s %.2f |\n", (release ? " | |" : ""), exp(logarithms / queries)
    print ""
}
