/*
 * Runs the Debezium engine for `npm run suite -- kafka-apps`, with the connector's offsets stored
 * in Kafka. It uses a connector that reads lines from a file, because all of Debezium's own
 * connectors need a database. It prints each line that it receives.
 *
 * Run it as a single source file: java -cp JARS Debezium.java BROKERS FILE
 */
import io.debezium.engine.ChangeEvent;
import io.debezium.engine.DebeziumEngine;
import io.debezium.engine.format.Json;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.Executors;

public class Debezium {
    public static void main(String[] args) throws Exception {
        Properties settings = new Properties();
        settings.putAll(Map.of(
            "name", "lines",
            "connector.class", "org.apache.kafka.connect.file.FileStreamSourceConnector",
            "file", args[1],
            "topic", "lines",
            "bootstrap.servers", args[0],
            "offset.storage", "org.apache.kafka.connect.storage.KafkaOffsetBackingStore",
            "offset.storage.topic", "debezium-offsets",
            "offset.storage.partitions", "1",
            "offset.storage.replication.factor", "3",
            "offset.flush.interval.ms", "0"));
        var engine = DebeziumEngine.create(Json.class)
            .using(settings)
            .using((success, message, error) -> {
                if (success) return;
                System.err.println(message);
                if (error != null) error.printStackTrace();
                Runtime.getRuntime().halt(1);
            })
            .notifying((ChangeEvent<String, String> event) -> System.out.println(event.value()))
            .build();
        var executor = Executors.newSingleThreadExecutor();
        executor.execute(engine);
        // Keep running until stdin is closed.
        while (System.in.read() >= 0);
        engine.close();
        executor.shutdown();
    }
}
