# Sourced by the examples. They run against `./capstan demo --regions 3`, or the cluster that CAPSTAN_SERVER names.
set -eu
program=${CAPSTAN:-$(dirname "${BASH_SOURCE[0]}")/../../capstan}
nodes=$("$program" fault status --json)

address() { # NODE PORT
    grep "\"name\":\"$1\"" <<<"$nodes" | sed "s/.*\"$2\":\"\([^\"]*\)\".*/\1/"
}

# Runs a command of Capstan through this node alone.
capstan() { # NODE ARGUMENT...
    "$program" "${@:2}" --direct off --server "$(address "$1" address)"
}

# Prints the rows of the statements, or the code of their error.
sql() { # NODE STATEMENTS
    PGOPTIONS=--client_min_messages=error psql -XqAt -v VERBOSITY=sqlstate \
        "postgresql://capstan@$(address "$1" sql)/capstan" <<<"$2" 2>&1
}

# Both wait until the nodes have noticed.
cut_off() { sleep 2 && "$program" fault cut "$1" >/dev/null 2>&1 && sleep 6; }
heal() { "$program" fault heal >/dev/null 2>&1 && sleep 3; }
