import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.kafka.clients.producer.ProducerRecord;

/** One producer that sends a fixed number of log lines with keys, and counts its retries. */
final class LogLoad {
  private static final int KEYS = 1000;
  private static final int DISTINCT_VALUES = 20_000;

  static Map<String, Double> run(Command command) throws Exception {
    var random = new Random(1);
    var values = new byte[DISTINCT_VALUES][];
    for (int i = 0; i < values.length; i++) values[i] = lines(random, command.number("recordBytes"));
    var failure = new AtomicReference<Exception>();
    try (var producer = command.newProducer()) {
      String topic = command.text("topic");
      producer.partitionsFor(topic);
      long startNanos = System.nanoTime();
      for (int i = 0; i < command.number("records"); i++) {
        byte[] key = Integer.toString(i % KEYS).getBytes(StandardCharsets.UTF_8);
        producer.send(
            new ProducerRecord<>(topic, key, values[i % values.length]),
            (metadata, error) -> failure.compareAndSet(null, error));
      }
      producer.flush();
      double seconds = (System.nanoTime() - startNanos) / 1e9;
      if (failure.get() != null) throw failure.get();
      var figures = new HashMap<>(Map.of("seconds", seconds));
      producer
          .metrics()
          .forEach(
              (name, metric) -> {
                if (!name.group().equals("producer-metrics")) return;
                if (name.name().equals("record-retry-total")) {
                  figures.put(name.name(), (Double) metric.metricValue());
                }
              });
      return figures;
    }
  }

  private static byte[] lines(Random random, int bytes) {
    var text = new StringBuilder();
    while (text.length() < bytes) {
      text.append("INFO [http-worker-" + random.nextInt(8) + "] com.example.shop.OrderController")
          .append(" - GET /api/orders/" + random.nextInt(1000) + " completed with status 200\n");
    }
    return text.substring(0, bytes).getBytes(StandardCharsets.UTF_8);
  }
}
