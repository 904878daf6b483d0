import java.time.Duration;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringDeserializer;

/**
 * The availability probe for Kafka, with the client's default settings. See
 * bench/scenarios/availability/history.ts for its output. It exits when stdin closes.
 */
public final class Probe {
  public static void main(String[] args) throws Exception {
    var command = new Command("probe " + String.join(" ", args));
    // A probe that lost a thread would report a gap that the brokers did not cause.
    Thread.setDefaultUncaughtExceptionHandler(
        (thread, error) -> {
          error.printStackTrace();
          System.exit(1);
        });
    for (int i = 0; i < command.number("partitions"); i++) produce(command, i);
    for (int i = 0; i < command.number("consumers"); i++) new Thread(() -> consume(command)).start();
    System.in.readAllBytes();
    System.exit(0);
  }

  private static void produce(Command command, int partition) {
    var producer = command.newProducer();
    var sequence = new AtomicLong();
    Runnable send =
        () -> {
          String value =
              partition + " " + sequence.getAndIncrement() + " " + System.currentTimeMillis();
          producer.send(
              new ProducerRecord<>(command.text("topic"), partition, null, value.getBytes()),
              (metadata, error) -> report(error == null ? "acknowledged" : "failed", value));
        };
    Executors.newSingleThreadScheduledExecutor()
        .scheduleAtFixedRate(send, 0, command.number("intervalMs"), TimeUnit.MILLISECONDS);
  }

  private static void consume(Command command) {
    var config = command.clientConfig();
    config.put("group.id", command.text("topic"));
    config.put("auto.offset.reset", "earliest");
    var consumer = new KafkaConsumer<>(config, new StringDeserializer(), new StringDeserializer());
    consumer.subscribe(List.of(command.text("topic")));
    while (true) {
      for (var record : consumer.poll(Duration.ofSeconds(1))) {
        // Topics.create writes one record that is not the probe's.
        if (record.value().length() > 1) report("delivered", record.value());
      }
    }
  }

  private static void report(String kind, String value) {
    System.out.println(kind + " " + value + " " + System.currentTimeMillis());
  }
}
