import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.locks.LockSupport;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/** The probe (see probe.ts) for the Java client. */
public final class JavaProbe {
  public static void main(String[] args) throws Exception {
    var commands = new BufferedReader(new InputStreamReader(System.in));
    for (String line; (line = commands.readLine()) != null; ) {
      String[] words = line.split(" ");
      Map<String, Object> config =
          new HashMap<>(Map.of("client.id", words[1], "bootstrap.servers", words[3]));
      if (words[0].equals("produce")) new Thread(() -> produce(words[1], words[2], config)).start();
      else new Thread(() -> consume(words[1], words[2], config)).start();
    }
    System.exit(0);
  }

  private static void produce(String clientId, String topic, Map<String, Object> config) {
    var producer = new KafkaProducer<>(config, new StringSerializer(), new StringSerializer());
    while (true) {
      for (int partition = 0; partition < 3; partition++) {
        producer.send(
            new ProducerRecord<>(topic, partition, null, clientId),
            (metadata, error) -> {
              if (error == null) report(clientId, metadata.partition());
              else System.err.println(clientId + ": " + error);
            });
      }
      LockSupport.parkNanos(500_000_000);
    }
  }

  private static void consume(String clientId, String topic, Map<String, Object> config) {
    config.put("group.id", clientId);
    var consumer = new KafkaConsumer<>(config, new StringDeserializer(), new StringDeserializer());
    consumer.subscribe(List.of(topic));
    while (true) {
      for (var one : consumer.poll(Duration.ofSeconds(1)).partitions()) {
        report(clientId, one.partition());
      }
    }
  }

  private static void report(String clientId, int partition) {
    System.out.println(clientId + " " + partition + " " + System.currentTimeMillis());
  }
}
