/*
 * Copies each record from the topic "input" to the topic "output" in a transaction, using the
 * Apache Kafka Java client. After a failure, it prints a line and starts over with new clients.
 *
 * Run it as a single source file: java -cp JARS Transform.java BROKERS
 */
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

public class Transform {
    private static final String GROUP = "transform";
    private static final int PARTITIONS = 3;
    /**
     * How long to pause before each commit, so that a transaction is usually open when the test
     * kills a process.
     */
    private static final long WORK_MS = 30;

    public static void main(String[] args) throws Exception {
        while (true) {
            try {
                work(args[0]);
            } catch (KafkaException error) {
                System.out.println(error);
            }
        }
    }

    private static void work(String brokers) throws Exception {
        Map<String, Object> producing = Map.of("bootstrap.servers", brokers, "transactional.id", GROUP);
        Map<String, Object> consuming = Map.of(
            "bootstrap.servers", brokers,
            "group.id", GROUP,
            "group.instance.id", "only",
            "enable.auto.commit", false,
            "auto.offset.reset", "earliest",
            "isolation.level", "read_committed");
        try (var producer = new KafkaProducer<>(producing, new StringSerializer(), new StringSerializer());
                var consumer = new KafkaConsumer<>(consuming, new StringDeserializer(), new StringDeserializer())) {
            producer.initTransactions();
            consumer.subscribe(List.of("input"));
            while (true) {
                var records = consumer.poll(Duration.ofMillis(100));
                if (records.isEmpty()) continue;
                producer.beginTransaction();
                for (var record : records) {
                    int partition = (int) (record.offset() % PARTITIONS);
                    producer.send(new ProducerRecord<>("output", partition, null, "copy of " + record.value()));
                }
                producer.sendOffsetsToTransaction(records.nextOffsets(), consumer.groupMetadata());
                Thread.sleep(WORK_MS);
                producer.commitTransaction();
            }
        }
    }
}
