#!/usr/bin/env bash
# Spark writes a frame over JDBC, and reads it in parallel parts.
# The last line is `N passed, N failed[, N skipped]`.
. "$(dirname "${BASH_SOURCE[0]}")/applications/application.sh"

from_maven org.postgresql:postgresql:42.7.15
driver=$(echo "$installed"/postgresql-*.jar)
from_conda python=3.12 'pyspark=4.1' openjdk=21
begin_database
JAVA_HOME=$installed/lib/jvm SPARK_LOCAL_IP=127.0.0.1 quietly "$installed/bin/python" - "$jdbc_url" "$driver" <<'END'
import sys
from pyspark.sql import SparkSession

spark = (SparkSession.builder.master("local[2]").config("spark.ui.enabled", False)
         .config("spark.driver.extraClassPath", sys.argv[2]).getOrCreate())
login = {"user": "capstan", "driver": "org.postgresql.Driver"}
spark.range(1000).selectExpr("id", "id % 4 as hold", "string(id) as label").write.jdbc(sys.argv[1], "crates", "overwrite", login)
crates = spark.read.jdbc(sys.argv[1], "crates", "id", 0, 1000, 3, properties=login)
assert crates.where("hold = 1").groupBy().sum("id").first()[0] == 124750
END
