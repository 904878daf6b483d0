/*
 * Imitates how Confluent Schema Registry stores schemas, for `npm run suite -- kafka-apps`. The
 * real registry is not in any public Maven repository. This program follows the same rules: the
 * topic must have exactly cleanup.policy=compact, and deleting a schema version writes a tombstone.
 * On every start, it writes a record, and then reads the topic from the beginning up to that
 * record.
 *
 * It reads one command per line, and responds with one line. The commands are "register SUBJECT
 * VERSION SCHEMA", "delete SUBJECT VERSION" and "list".
 *
 * Run it as a single source file: java -cp JARS Registry.java BROKERS
 */
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.TopicExistsException;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

public class Registry {
    private static final String TOPIC = "_schemas";
    private static final String NOOP = "{\"keytype\":\"NOOP\",\"magic\":0}";
    private static final ObjectMapper JSON = new ObjectMapper();

    private final KafkaProducer<String, String> producer;
    private final KafkaConsumer<String, String> consumer;
    private final Map<String, String> schemas = new TreeMap<>();

    private Registry(String brokers) throws Exception {
        checkTopic(brokers);
        producer = new KafkaProducer<>(Map.of("bootstrap.servers", brokers, "acks", "all", "retries", 0,
            "enable.idempotence", false), new StringSerializer(), new StringSerializer());
        consumer = new KafkaConsumer<>(Map.of("bootstrap.servers", brokers, "group.id", "schema-registry",
            "auto.offset.reset", "earliest", "enable.auto.commit", false), new StringDeserializer(), new StringDeserializer());
        var partition = List.of(new TopicPartition(TOPIC, 0));
        consumer.assign(partition);
        consumer.seekToBeginning(partition);
        write(NOOP, null);
    }

    private static void checkTopic(String brokers) throws Exception {
        try (Admin admin = Admin.create(Map.of("bootstrap.servers", brokers))) {
            var topic = new NewTopic(TOPIC, Optional.of(1), Optional.of((short) 3)).configs(Map.of("cleanup.policy", "compact"));
            try {
                admin.createTopics(List.of(topic)).all().get();
            } catch (ExecutionException error) {
                if (!(error.getCause() instanceof TopicExistsException)) throw error;
            }
            var resource = new ConfigResource(ConfigResource.Type.TOPIC, TOPIC);
            String policy = admin.describeConfigs(List.of(resource)).all().get().get(resource).get("cleanup.policy").value();
            if (!policy.equals("compact")) throw new IllegalStateException("The retention policy of " + TOPIC + " is " + policy);
        }
    }

    /** Produces a record, and returns once the consumer has read it back. */
    private void write(String key, String value) throws Exception {
        long offset = producer.send(new ProducerRecord<>(TOPIC, 0, key, value)).get().offset();
        var partition = new TopicPartition(TOPIC, 0);
        while (consumer.position(partition) <= offset) {
            for (var record : consumer.poll(Duration.ofMillis(100))) {
                if (record.key().equals(NOOP)) continue;
                JsonNode about = JSON.readTree(record.key());
                String name = about.get("subject").asText() + "/" + about.get("version").asInt();
                if (record.value() == null) schemas.remove(name);
                else schemas.put(name, JSON.readTree(record.value()).get("schema").asText());
            }
        }
    }

    private static String keyOf(String subject, String version) {
        return "{\"keytype\":\"SCHEMA\",\"subject\":\"%s\",\"version\":%s,\"magic\":1}".formatted(subject, version);
    }

    public static void main(String[] args) throws Exception {
        Registry registry = new Registry(args[0]);
        BufferedReader in = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        for (String line = in.readLine(); line != null; line = in.readLine()) {
            String[] command = line.split(" ", 4);
            if (command[0].equals("register")) {
                var value = Map.of("subject", command[1], "version", Integer.parseInt(command[2]), "id", 1, "schema", command[3], "deleted", false);
                registry.write(keyOf(command[1], command[2]), JSON.writeValueAsString(value));
            } else if (command[0].equals("delete")) {
                registry.write(keyOf(command[1], command[2]), null);
            }
            System.out.println(registry.schemas);
        }
        registry.consumer.close();
        registry.producer.close();
    }
}
