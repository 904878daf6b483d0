import java.time.Duration;
import java.util.ArrayList;
import java.util.Map;
import java.util.concurrent.atomic.LongAdder;
import java.util.concurrent.locks.LockSupport;
import org.apache.kafka.clients.producer.Callback;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;

/**
 * Producers that each offer `rateEach` records per second, or as many as they can if it is 0. A
 * producer whose buffer is full waits. Failed sends are not errors, since the load may be too high.
 */
final class PacedLoad {
  private final LongAdder acknowledged = new LongAdder();
  private volatile boolean isStopped;

  static Map<String, Double> run(Command command) throws Exception {
    var load = new PacedLoad();
    var producers = new ArrayList<KafkaProducer<byte[], byte[]>>();
    for (int i = 0; i < command.number("producers"); i++) producers.add(command.newProducer());
    for (var producer : producers) new Thread(() -> load.send(producer, command)).start();
    int measureMs = command.number("measureMs");
    // The first fifth does not count, because the producers are still connecting.
    Thread.sleep(measureMs / 5);
    long before = load.acknowledged.sum();
    long start = System.nanoTime();
    Thread.sleep(measureMs - measureMs / 5);
    double perSecond = (load.acknowledged.sum() - before) * 1e9 / (System.nanoTime() - start);
    load.isStopped = true;
    for (var producer : producers) producer.close(Duration.ZERO);
    return Map.of("recordsPerSecond", perSecond);
  }

  private void send(KafkaProducer<byte[], byte[]> producer, Command command) {
    String topic = command.text("topic");
    byte[] value = command.newValue();
    int rate = command.number("rateEach");
    Callback count =
        (metadata, error) -> {
          if (error == null) acknowledged.increment();
        };
    long start = System.nanoTime();
    try {
      for (long sent = 0; !isStopped; sent++) {
        long earlyNanos = rate == 0 ? 0 : start + sent * 1_000_000_000L / rate - System.nanoTime();
        if (earlyNanos > 1_000_000) LockSupport.parkNanos(earlyNanos);
        producer.send(new ProducerRecord<>(topic, value), count);
      }
    } catch (RuntimeException error) {
      if (!isStopped) throw error;
    }
  }
}
