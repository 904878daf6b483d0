/*
 * A Kafka Streams application for `npm run suite -- kafka-apps`. It counts the records per key in
 * the topic "words", in one table overall and in another by day. It reads one command per line, and
 * responds with one line: "write N" produces N records, "totals" returns the sum of each table, and
 * "ready" responds once the tables are restored.
 *
 * Run it as a single source file: java -cp JARS Counts.java BROKERS STATE-DIRECTORY
 */
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Properties;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.common.serialization.StringSerializer;
import org.apache.kafka.streams.KafkaStreams;
import org.apache.kafka.streams.StoreQueryParameters;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.kstream.KGroupedStream;
import org.apache.kafka.streams.kstream.Materialized;
import org.apache.kafka.streams.kstream.TimeWindows;
import org.apache.kafka.streams.state.QueryableStoreTypes;

public class Counts {
    private static final int KEYS = 100;

    public static void main(String[] args) throws Exception {
        Properties settings = new Properties();
        settings.putAll(Map.of(
            "application.id", "counts",
            "bootstrap.servers", args[0],
            "state.dir", args[1],
            "commit.interval.ms", 500,
            "default.key.serde", Serdes.StringSerde.class,
            "default.value.serde", Serdes.StringSerde.class));
        StreamsBuilder builder = new StreamsBuilder();
        KGroupedStream<String, String> words = builder.<String, String>stream("words").groupByKey();
        words.count(Materialized.as("all"));
        words.windowedBy(TimeWindows.ofSizeWithNoGrace(Duration.ofDays(1))).count(Materialized.as("daily"));
        KafkaStreams streams = new KafkaStreams(builder.build(), settings);
        Map<String, Object> producing = Map.of("bootstrap.servers", args[0]);
        try (streams; var producer = new KafkaProducer<>(producing, new StringSerializer(), new StringSerializer())) {
            streams.start();
            BufferedReader in = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
            for (String line = in.readLine(); line != null; line = in.readLine()) {
                String[] command = line.split(" ");
                if (command[0].equals("write")) {
                    int count = Integer.parseInt(command[1]);
                    for (int i = 0; i < count; i += 1) producer.send(new ProducerRecord<>("words", "key-" + i % KEYS, "x"));
                    producer.flush();
                    System.out.println("written");
                } else if (command[0].equals("ready")) {
                    while (streams.state() != KafkaStreams.State.RUNNING) {
                        if (streams.state().hasCompletedShutdown()) throw new IllegalStateException("Streams has ended");
                        Thread.sleep(50);
                    }
                    System.out.println("running");
                } else {
                    System.out.println(all(streams) + " " + daily(streams));
                }
            }
        }
    }

    private static long all(KafkaStreams streams) {
        long total = 0;
        var store = streams.store(StoreQueryParameters.fromNameAndType("all", QueryableStoreTypes.<String, Long>keyValueStore()));
        try (var rows = store.all()) {
            while (rows.hasNext()) total += rows.next().value;
        }
        return total;
    }

    private static long daily(KafkaStreams streams) {
        long total = 0;
        var store = streams.store(StoreQueryParameters.fromNameAndType("daily", QueryableStoreTypes.<String, Long>windowStore()));
        try (var rows = store.fetchAll(Instant.EPOCH, Instant.now().plus(Duration.ofDays(2)))) {
            while (rows.hasNext()) total += rows.next().value;
        }
        return total;
    }
}
