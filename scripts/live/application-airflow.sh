#!/usr/bin/env bash
# Airflow migrates its schema, and runs a DAG whose tasks pass a value.
# The last line is `N passed, N failed[, N skipped]`.
. "$(dirname "${BASH_SOURCE[0]}")/applications/application.sh"

from_conda apache-airflow=3.1 'sqlalchemy<2.1' psycopg2 asyncpg
begin_database
export AIRFLOW_HOME=$work AIRFLOW__DATABASE__SQL_ALCHEMY_CONN=$url AIRFLOW__CORE__LOAD_EXAMPLES=false
mkdir dags
cat >dags/voyage.py <<'END'
from airflow.sdk import dag, task

@dag
def voyage():
    task(lambda miles: miles * 2, task_id="back")(task(lambda: 21, task_id="out")())

voyage()
END
quietly "$installed/bin/airflow" db migrate
quietly "$installed/bin/airflow" dags test voyage
expect "select state, value from dag_run join xcom on dag_run_id = id where task_id = 'back'" 'success|42'
