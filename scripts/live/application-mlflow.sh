#!/usr/bin/env bash
# MLflow migrates its store, which has a trigger, and logs, searches and registers runs and models.
# The last line is `N passed, N failed[, N skipped]`.
. "$(dirname "${BASH_SOURCE[0]}")/applications/application.sh"

from_conda python=3.12 mlflow-skinny alembic sqlalchemy psycopg psycopg2 pandas
begin_database
MLFLOW_DISABLE_TELEMETRY=true MLFLOW_TRACKING_URI=$url quietly "$installed/bin/python" - <<'END'
import mlflow

mlflow.set_experiment("hulls")
for beam in 2, 3, 4:
    with mlflow.start_run() as run:
        mlflow.log_param("beam", beam)
        for step in range(3):
            mlflow.log_metric("drag", beam * 10 - step, step=step)
found = mlflow.search_runs(filter_string="metrics.drag < 30", order_by=["metrics.drag DESC"])
assert list(found["params.beam"]) == ["3", "2"], found
client = mlflow.MlflowClient()
client.create_registered_model("hull")
client.set_registered_model_alias("hull", "best", client.create_model_version("hull", "hull", run.info.run_id).version)
assert client.get_model_version_by_alias("hull", "best").run_id == run.info.run_id
END
