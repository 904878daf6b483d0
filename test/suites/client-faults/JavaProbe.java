import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.security.scram.ScramLoginModule;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/** The probe (see probe.ts) for the Java client. */
public record JavaProbe(String role, String clientId, String topic, Map<String, Object> config) {
  public static void main(String[] args) throws Exception {
    var commands = new BufferedReader(new InputStreamReader(System.in));
    System.out.println("ready");
    for (String line; (line = commands.readLine()) != null; ) {
      String[] words = line.split(" ");
      Map<String, Object> config = new HashMap<>();
      config.put("client.id", words[1]);
      config.put("bootstrap.servers", words[3]);
      config.put("security.protocol", "SASL_PLAINTEXT");
      config.put("sasl.mechanism", "SCRAM-SHA-256");
      config.put(
          "sasl.jaas.config",
          "%s required username=\"%s\" password=\"%s\";"
              .formatted(ScramLoginModule.class.getName(), words[4], words[5]));
      new Thread(new JavaProbe(words[0], words[1], words[2], config)::run).start();
    }
    System.exit(0);
  }

  private void run() {
    try {
      switch (role) {
        case "produce" -> produce();
        case "consume" -> consume();
        default -> transact();
      }
    } catch (Exception error) {
      report("stopped " + error + " " + error.getCause());
    }
  }

  private void produce() throws InterruptedException {
    var producer = new KafkaProducer<>(config, new StringSerializer(), new StringSerializer());
    for (int count = 0; ; count++) {
      String value = clientId + ":" + count;
      for (int partition = 0; partition < 3; partition++) {
        producer.send(
            new ProducerRecord<>(topic, partition, null, value),
            (metadata, error) -> {
              if (error == null) report("acked " + metadata.partition() + " " + value);
              else report("failed " + error);
            });
      }
      Thread.sleep(1000);
    }
  }

  private void consume() {
    config.put("group.id", clientId);
    config.put("auto.offset.reset", "earliest");
    var consumer = new KafkaConsumer<>(config, new StringDeserializer(), new StringDeserializer());
    consumer.subscribe(List.of(topic));
    while (true) {
      for (var one : consumer.poll(Duration.ofSeconds(1))) {
        report("read " + one.partition() + " " + one.value());
      }
    }
  }

  private void transact() throws InterruptedException {
    config.put("transactional.id", clientId);
    var producer = new KafkaProducer<>(config, new StringSerializer(), new StringSerializer());
    producer.initTransactions();
    for (int count = 0; ; count++) {
      producer.beginTransaction();
      try {
        for (int partition = 0; partition < 3; partition++) {
          producer.send(new ProducerRecord<>(topic, partition, null, String.valueOf(count)));
        }
        Thread.sleep(2000);
        producer.commitTransaction();
        report("committed " + count);
      } catch (KafkaException error) {
        report("log " + error);
        report("aborted " + count);
        producer.abortTransaction();
      }
      Thread.sleep(1000);
    }
  }

  private void report(String event) {
    System.out.println(clientId + " " + event);
  }
}
