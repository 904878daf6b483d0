import java.util.Map;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import org.HdrHistogram.ConcurrentHistogram;
import org.apache.kafka.clients.producer.ProducerRecord;

/**
 * One producer at a fixed rate. Latency runs from the time a record is due until it is
 * acknowledged, so a stall counts for every record that it delays.
 */
final class LatencyLoad {
  private static final long MICROS_MAX = 600_000_000L;

  static Map<String, Double> run(Command command) throws Exception {
    String topic = command.text("topic");
    byte[] value = command.newValue();
    long intervalNanos = 1_000_000_000L / command.number("rate");
    var micros = new ConcurrentHistogram(MICROS_MAX, 3);
    var failure = new AtomicReference<Exception>();
    try (var producer = command.newProducer()) {
      producer.send(new ProducerRecord<>(topic, value)).get();
      var window = new Window(command);
      for (long next = System.nanoTime(); window.isRunning(next); next += intervalNanos) {
        long due = next;
        while (System.nanoTime() < due) LockSupport.parkNanos(due - System.nanoTime());
        producer.send(
            new ProducerRecord<>(topic, value),
            (metadata, error) -> {
              if (error != null) failure.compareAndSet(null, error);
              else if (window.contains(due)) micros.recordValue((System.nanoTime() - due) / 1000);
            });
      }
      producer.flush();
      window.end();
    }
    if (failure.get() != null) throw failure.get();
    return Map.of(
        "p50Ms", micros.getValueAtPercentile(50) / 1000.0,
        "p99Ms", micros.getValueAtPercentile(99) / 1000.0);
  }
}
