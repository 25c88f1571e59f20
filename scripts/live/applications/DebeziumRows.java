import io.debezium.engine.DebeziumEngine;
import io.debezium.engine.format.Json;

/// For replication-debezium.sh. Runs Debezium's embedded engine until it is killed, and appends the key of each change to a file.
/// Arguments: host, port, database, folder.
void main(String[] arguments) throws IOException {
    Path folder = Path.of(arguments[3]);
    var settings = new Properties();
    settings.load(new StringReader("""
            name=harbour
            connector.class=io.debezium.connector.postgresql.PostgresConnector
            plugin.name=pgoutput
            topic.prefix=harbour
            database.user=capstan
            database.password=unused
            offset.storage=org.apache.kafka.connect.storage.FileOffsetBackingStore
            offset.flush.interval.ms=0
            key.converter.schemas.enable=false
            value.converter.schemas.enable=false
            tombstones.on.delete=false
            """));
    settings.setProperty("database.hostname", arguments[0]);
    settings.setProperty("database.port", arguments[1]);
    settings.setProperty("database.dbname", arguments[2]);
    settings.setProperty("offset.storage.file.filename", folder.resolve("offsets").toString());
    var keys = new PrintStream(new FileOutputStream(folder.resolve("keys").toFile(), true));
    DebeziumEngine.create(Json.class).using(settings).notifying(change -> keys.print(change.key() + "\n")).build().run();
}
