import java.io.PrintWriter;
import java.net.URLDecoder;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;

final class Topics {
  private static final short REPLICAS = 3;
  private static final long STARTUP_NANOS_MAX = 120_000_000_000L;
  private static final Map<String, Admin> ADMINS = new HashMap<>();

  /**
   * Returns when every partition has acknowledged a record, so that no load measures an election
   * or a replica fetcher that is still backing off.
   */
  static Map<String, Double> create(Command command) throws Exception {
    String topic = command.text("topic");
    int partitions = command.number("partitions");
    Admin admin = admin(command);
    long deadline = System.nanoTime() + STARTUP_NANOS_MAX;
    while (admin.describeCluster().nodes().get().size() < REPLICAS) {
      if (System.nanoTime() > deadline) throw new IllegalStateException("A broker is missing.");
      Thread.sleep(100);
    }
    var created = new NewTopic(topic, partitions, REPLICAS);
    if (command.has("flush")) created.configs(Map.of("flush.messages", "1"));
    if (command.has("policy")) created.configs(Map.of("cleanup.policy", command.text("policy")));
    // A compacted topic needs keys.
    byte[] key = command.has("policy") ? new byte[1] : null;
    admin.createTopics(List.of(created)).all().get();
    try (var producer = command.newProducer()) {
      var sends =
          IntStream.range(0, partitions)
              .mapToObj(i -> producer.send(new ProducerRecord<>(topic, i, key, new byte[1])))
              .toList();
      for (Future<?> send : sends) send.get();
    }
    return Map.of();
  }

  static Map<String, Double> delete(Command command) throws Exception {
    admin(command).deleteTopics(List.of(command.text("topic"))).all().get();
    return Map.of();
  }

  /** Writes the topic's values to a file, one per line. The option `path` is URL-encoded. */
  static Map<String, Double> dump(Command command) throws Exception {
    var ends = endOffsets(command);
    var strings = new StringDeserializer();
    try (var consumer = new KafkaConsumer<>(command.clientConfig(), strings, strings);
        var file = new PrintWriter(URLDecoder.decode(command.text("path"), "UTF-8"))) {
      consumer.assign(ends.keySet());
      consumer.seekToBeginning(ends.keySet());
      while (ends.keySet().stream().anyMatch(p -> consumer.position(p) < ends.get(p))) {
        for (var record : consumer.poll(Duration.ofSeconds(1))) file.println(record.value());
      }
    }
    return Map.of();
  }

  static Map<TopicPartition, Long> endOffsets(Command command) throws Exception {
    var request = new HashMap<TopicPartition, OffsetSpec>();
    for (int i = 0; i < command.number("partitions"); i++) {
      request.put(new TopicPartition(command.text("topic"), i), OffsetSpec.latest());
    }
    var offsets = new HashMap<TopicPartition, Long>();
    admin(command).listOffsets(request).all().get().forEach((p, at) -> offsets.put(p, at.offset()));
    return offsets;
  }

  static Admin admin(Command command) {
    return ADMINS.computeIfAbsent(
        command.text("servers"), servers -> Admin.create(Map.of("bootstrap.servers", servers)));
  }
}
